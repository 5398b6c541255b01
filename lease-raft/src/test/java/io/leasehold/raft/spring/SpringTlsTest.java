package io.leasehold.raft.spring;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.LeaseProvider;
import io.leasehold.LeaseSettings;
import io.leasehold.raft.MemberConfig;
import io.leasehold.raft.RemoteLeasesConfig;
import io.leasehold.store.FreeMembers;
import io.leasehold.store.TlsFiles;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.Map;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.autoconfigure.ssl.SslAutoConfiguration;
import org.springframework.boot.context.properties.ConfigurationPropertiesBindHandlerAdvisor;
import org.springframework.boot.context.properties.bind.BindContext;
import org.springframework.boot.context.properties.bind.BindHandler;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.boot.ssl.SslBundleRegistry;
import org.springframework.boot.ssl.SslBundles;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.ApplicationContext;
import org.springframework.context.support.PropertySourcesPlaceholderConfigurer;
import org.springframework.core.env.SystemEnvironmentPropertySource;
import org.springframework.core.io.ByteArrayResource;
import org.springframework.core.io.ClassPathResource;
import org.springframework.util.FileSystemUtils;

/** SSL bundles, resource locations and the property aliases that match the command-line flags. */
final class SpringTlsTest {

  private static final Duration LIMIT = Duration.ofSeconds(30);

  @TempDir Path directory;

  private final ApplicationContextRunner application =
      new ApplicationContextRunner()
          .withConfiguration(
              AutoConfigurations.of(
                  SslAutoConfiguration.class,
                  LeaseholdRemoteAutoConfiguration.class,
                  LeaseholdAutoConfiguration.class))
          .withPropertyValues(
              "leasehold.cluster=test",
              "leasehold.close-timeout=0",
              "spring.ssl.bundle.pem.n1.keystore.certificate=classpath:tls/rsa.crt",
              "spring.ssl.bundle.pem.n1.keystore.private-key=classpath:tls/rsa-pkcs1.key",
              "spring.ssl.bundle.pem.n1.truststore.certificate=classpath:tls/ca.crt",
              "spring.ssl.bundle.pem.untrusting.keystore.certificate=classpath:tls/rsa.crt",
              "spring.ssl.bundle.pem.untrusting.keystore.private-key=classpath:tls/rsa-pkcs1.key",
              "spring.ssl.bundle.jks.keys-only.keystore.location=classpath:tls/ec.p12",
              "spring.ssl.bundle.jks.keys-only.keystore.password=changeit",
              "spring.ssl.bundle.jks.keys-only.truststore.location=classpath:tls/ec.p12",
              "spring.ssl.bundle.jks.keys-only.truststore.password=changeit",
              "spring.ssl.bundle.jks.n2.keystore.location=classpath:tls/ec.p12",
              "spring.ssl.bundle.jks.n2.keystore.password=changeit",
              "spring.ssl.bundle.jks.n2.truststore.location=classpath:tls/trust.p12",
              "spring.ssl.bundle.jks.n2.truststore.password=trustme");

  private final ApplicationContextRunner client =
      application.withPropertyValues(
          "leasehold.connect=127.0.0.1:" + FreeMembers.named("closed").port());

  private ApplicationContextRunner member(String id) {
    return application.withPropertyValues(
        "leasehold.id=" + id,
        "leasehold.members=" + FreeMembers.named(id).text(),
        "leasehold.dir=" + directory.resolve(id));
  }

  @ParameterizedTest
  @CsvSource({
    "n1, tls.bundle=n1",
    "n2, tls.bundle=n2",
    "n2, tls.key=classpath:tls/ec-key.der tls.certificate=classpath:tls/ec.crt tls.trusted=classpath:tls/ca.crt"
  })
  void memberServesWithTls(String id, String properties) {
    with(member(id), properties)
        .run(context -> {
          assertThat(context.getBean(MemberConfig.class).tls()).isPresent();
          LeaseProvider leases = context.getBean(LeaseProvider.class);
          assertThat(leases.lease(LeaseSettings.of("printer", id, LIMIT)).acquire(LIMIT))
              .succeedsWithin(LIMIT)
              .isEqualTo(true);
        });
  }

  @Test
  void updateOfTheBundleReplacesTheKey() {
    with(client, "tls.bundle=n1")
        .run(context -> {
          assertThat(subject(context)).isEqualTo("CN=n1");

          context
              .getBean(SslBundleRegistry.class)
              .updateBundle("n1", context.getBean(SslBundles.class).getBundle("n2"));

          assertThat(subject(context)).isEqualTo("CN=n2");
        });
  }

  @Test
  @DisabledOnOs(value = OS.WINDOWS, disabledReason = "needs POSIX permissions and symbolic links")
  void updateOfTheBundleRestoresADeletedDirectoryButFollowsNoLink(@TempDir Path other) {
    with(client, "tls.bundle=n1")
        .run(context -> {
          Path copies =
              context.getBean(RemoteLeasesConfig.class).tls().orElseThrow().key().getParent();
          var permissions = Files.getPosixFilePermissions(copies);
          var registry = context.getBean(SslBundleRegistry.class);
          var next = context.getBean(SslBundles.class).getBundle("n2");
          FileSystemUtils.deleteRecursively(copies);
          Files.createSymbolicLink(copies, other);
          registry.updateBundle("n1", next);
          assertThat(other).isEmptyDirectory();

          Files.delete(copies);
          registry.updateBundle("n1", next);

          assertThat(subject(context)).isEqualTo("CN=n2");
          assertThat(Files.getPosixFilePermissions(copies)).isEqualTo(permissions);
        });
  }

  @Test
  void clientRolePrefersItsOwnBundle() {
    with(client, "role=client tls.bundle=n1 tls.client-bundle=n2")
        .run(context -> assertThat(subject(context)).isEqualTo("CN=n2"));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "tls.bundle=none",
        "tls.bundle=untrusting",
        "tls.bundle=keys-only",
        "tls.certificate=a",
        "insecure=maybe"
      })
  void unusableValueFailsTheStartOfAClient(String property) {
    with(client, "strict=false " + property)
        .run(context ->
            assertThat(context)
                .getFailure()
                .hasMessageContaining(property.substring(0, property.indexOf('='))));
  }

  @Test
  void bundleOfAnotherMemberFailsTheStart() {
    with(member("n1"), "tls.bundle=n2")
        .run(context ->
            assertThat(context).getFailure().hasMessageContaining("leasehold.tls.bundle"));
  }

  @Test
  void keyFileTakesPrecedenceOverTheBundle() {
    with(
            client,
            "tls.bundle=n1 tls.key=classpath:tls/ec-combined.pem tls.trusted=classpath:tls/ca.crt")
        .run(context ->
            assertThat(context.getBean(RemoteLeasesConfig.class).tls().orElseThrow().key())
                .hasBinaryContent(
                    new ClassPathResource("tls/ec-combined.pem").getContentAsByteArray()));
  }

  @Test
  void failedStartNamesTheVariableThatReplacedTheCertificate() {
    var shell =
        new SystemEnvironmentPropertySource(
            "systemEnvironment",
            Map.of(
                "LEASEHOLD_TLS_KEY",
                "classpath:tls/ec-key.der",
                "LEASEHOLD_TLS_CERTIFICATES",
                "classpath:tls/ec.crt"));
    with(
            member("n1"),
            "tls.key=classpath:tls/rsa-pkcs1.key tls.certificates=classpath:tls/rsa.crt tls.trusted=classpath:tls/ca.crt")
        .withInitializer(context -> context.getEnvironment().getPropertySources().addFirst(shell))
        .run(context ->
            assertThat(context).getFailure().hasMessageContaining("LEASEHOLD_TLS_CERTIFICATES"));
  }

  @Test
  void filesOfAPlaceholderConfigurerAreRead() {
    var configurer = new PropertySourcesPlaceholderConfigurer();
    configurer.setLocation(
        new ByteArrayResource(
            "leasehold.calls-max=7\nleasehold.insecure=true".getBytes(StandardCharsets.UTF_8)));
    client
        .withBean(PropertySourcesPlaceholderConfigurer.class, () -> configurer)
        .run(context ->
            assertThat(context.getBean(RemoteLeasesConfig.class))
                .returns(7, RemoteLeasesConfig::callsMax)
                .returns(true, RemoteLeasesConfig::insecureNetwork));
  }

  @Test
  void applicationsAdvisorDecryptsThePassword() {
    with(client, "tls.key=classpath:tls/ec.p12 tls.trusted=classpath:tls/ca.crt tls.password=ENC")
        .withBean(ConfigurationPropertiesBindHandlerAdvisor.class, () -> _ -> new Decryption())
        .run(context -> assertThat(context).hasNotFailed());
  }

  private static final class Decryption implements BindHandler {
    @Override
    public Object onSuccess(
        ConfigurationPropertyName name, Bindable<?> target, BindContext context, Object result) {
      return result.equals("ENC") ? "changeit" : result;
    }
  }

  @Test
  void certificateAliasThatDoesNotMatchTheKeyFailsTheStart() {
    with(
            client,
            "tls.key=classpath:tls/ec-combined.pem tls.trusted=classpath:tls/ca.crt"
                + " tls.certificate=classpath:tls/rsa.crt")
        .run(context ->
            assertThat(context).getFailure().hasMessageContaining("leasehold.tls.certificate "));
  }

  @Test
  void insecureIsAnAliasOfInsecureNetwork() {
    with(client, "insecure=true")
        .run(context ->
            assertThat(context.getBean(RemoteLeasesConfig.class).insecureNetwork()).isTrue());
  }

  @Test
  void missingFileIsReportedWithItsProperty() {
    String files = "tls.key=file:/no/such.key tls.trusted=classpath:tls/ca.crt";
    for (ApplicationContextRunner runner : new ApplicationContextRunner[] {client, member("n1")}) {
      with(runner, files)
          .run(context ->
              assertThat(
                      new LeaseholdFailureAnalyzer()
                          .analyze(requireNonNull(context.getStartupFailure())))
                  .extracting("description")
                  .asString()
                  .contains("there is no file", "leasehold.tls.key (\"file:/no/such.key\" from"));
    }
  }

  @Test
  void resourceInAJarIsCopied() throws IOException {
    Path jar = directory.resolve("application.jar");
    try (ZipOutputStream zip = new ZipOutputStream(Files.newOutputStream(jar))) {
      zip.putNextEntry(new ZipEntry("own.pem"));
      zip.write('x');
    }
    Thread thread = Thread.currentThread();
    ClassLoader before = thread.getContextClassLoader();
    try (URLClassLoader loader = new URLClassLoader(new URL[] {jar.toUri().toURL()}, before)) {
      thread.setContextClassLoader(loader);
      assertThat(TlsLocations.resolve("classpath:own.pem")).hasContent("x");
    } finally {
      thread.setContextClassLoader(before);
    }
  }

  private static ApplicationContextRunner with(ApplicationContextRunner runner, String properties) {
    return runner.withPropertyValues(
        ("leasehold." + properties.replace(" ", " leasehold.")).split(" ", -1));
  }

  private static String subject(ApplicationContext context)
      throws IOException, GeneralSecurityException {
    TlsFiles files = context.getBean(RemoteLeasesConfig.class).tls().orElseThrow();
    KeyStore keys =
        KeyStore.getInstance(files.key().toFile(), files.password().orElseThrow().literal());
    return ((X509Certificate) keys.getCertificate("key")).getSubjectX500Principal().getName();
  }
}
