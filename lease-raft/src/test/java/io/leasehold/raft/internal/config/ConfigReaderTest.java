package io.leasehold.raft.internal.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.leasehold.raft.MemberConfig;
import io.leasehold.raft.RemoteLeasesConfig;
import io.leasehold.store.Member;
import io.leasehold.store.TlsFiles;
import io.leasehold.store.TlsIdentity;
import io.leasehold.store.TlsPassword;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class ConfigReaderTest {

  private static final MemberConfig DEFAULTS =
      MemberConfig.of("shop", "n1", Member.parseAll("n1=a:1,n2=b:2"), Path.of("data"));
  private static final String NODE =
      "leasehold.cluster=shop\nleasehold.id=n1 \nleasehold.dir=data\n";
  private static final String REQUIRED = NODE + "leasehold.members=n1=a:1,n2=b:2\n";

  @ParameterizedTest
  @ValueSource(
      strings = {
        REQUIRED,
        "\uFEFF" + REQUIRED,
        REQUIRED + "server.port=1\nleasehold.locks.ttl=3s\nleasehold.bind-host=",
        NODE + "leasehold.members.n1=a:1\nleasehold.members.n2=b:2",
        NODE + "leasehold.members[0]=n1=a:1\nleasehold.members[1]=n2=b:2"
      })
  void configWithOnlyTheRequiredKeysHasTheDefaults(String text) throws IOException {
    assertThat(read(text)).isEqualTo(DEFAULTS);
  }

  @Test
  void optionalKeysReachTheirSettings() throws IOException {
    MemberConfig config =
        read(
            REQUIRED
                + """
                leasehold.bindHost=localhost
                leasehold.bind-port=9
                leasehold.insecure-network=TRUE
                leasehold.listener=yes
                leasehold.allow-unsupported-ratis=on
                leasehold.margin=0.3
                leasehold.request-timeout=PT10S
                leasehold.session-ttl=1m30s
                leasehold.close-timeout=0
                leasehold.calls-max=7
                leasehold.election-timeout-min=2 s
                leasehold.election-timeout-max=3S
                leasehold.read-timeout=4s
                leasehold.store-close-timeout=6s
                leasehold.snapshot-log-bytes=8192
                leasehold.tls.key=node.p12
                leasehold.tls.trusted=ca.p12
                leasehold.tls.password=hunter2\s
                leasehold.tls.trusted-password-file=secret
                leasehold.tls.identity=dns:{id}.example
                """);

    TlsFiles tls =
        new TlsFiles(Path.of("node.p12"), Path.of("node.p12"), Path.of("ca.p12"))
            .withPassword(TlsPassword.of("hunter2 "))
            .withTrustedPassword(TlsPassword.fromFile(Path.of("secret")))
            .withIdentity(TlsIdentity.parse("dns:{id}.example"));
    MemberConfig expected =
        DEFAULTS
            .withBindHost("localhost")
            .withBindPort(9)
            .withInsecureNetwork()
            .asListener()
            .withAllowUnsupportedRatis(true)
            .withElectionTimeout(Duration.ofSeconds(2), Duration.ofSeconds(3))
            .withReadTimeout(Duration.ofSeconds(4))
            .withStoreCloseTimeout(Duration.ofSeconds(6))
            .withMargin(0.3)
            .withRequestTimeout(Duration.ofSeconds(10))
            .withSessionTtl(Duration.ofSeconds(90))
            .withCloseTimeout(Duration.ZERO)
            .withCallsMax(7)
            .withSnapshotLogBytes(8192)
            .withTls(tls);
    assertThat(config).isEqualTo(expected);
    assertThat(config.toString()).doesNotContain("hunter2");
  }

  @Test
  void inheritedAndNonStringPropertiesAreRead() throws IOException {
    Properties properties = new Properties(load(REQUIRED));
    properties.putAll(Map.of("leasehold.calls-max", 7));

    assertThat(MemberConfig.fromProperties(properties)).isEqualTo(DEFAULTS.withCallsMax(7));
  }

  @ParameterizedTest
  @CsvSource({
    "LEASEHOLD_SERVICE_HOST, 10.0.0.1",
    "LEASEHOLD_SERVICE_PORT_RAFT, 7101",
    "LEASEHOLD_PORT, tcp://10.0.0.1:7101",
    "LEASEHOLD_0_PORT_7101_TCP_ADDR, 10.0.0.1",
    "LEASEHOLD_BIND_PORT, tcp://10.0.0.1:7101",
    "LEASEHOLD_TOKEN_FILE, token",
    "PATH, /bin"
  })
  void kubernetesAndUnrelatedVariablesAreIgnored(String name, String value) {
    Map<String, String> variables =
        Map.of(
            "LEASEHOLD_CLUSTER",
            "shop",
            "LEASEHOLD_ID",
            "n1",
            "LEASEHOLD_DIR",
            "data",
            "LEASEHOLD_MEMBERS",
            "n1=a:1\nn2=b:2\n",
            "LEASEHOLD_CALLSMAX",
            "7",
            name,
            value);

    assertThat(MemberConfig.fromEnvironment(variables)).isEqualTo(DEFAULTS.withCallsMax(7));
  }

  @Test
  void unknownAndMissingVariablesAreNamedWithoutTheirValues() {
    Map<String, String> variables =
        Map.of(
            "LEASEHOLD_CLUSTER",
            "shop",
            "LEASEHOLD_BIND_PROT",
            "7101",
            "LEASEHOLD_TLS_PASWORD",
            "hunter2");

    assertThatIllegalArgumentException()
        .isThrownBy(() -> MemberConfig.fromEnvironment(variables))
        .withMessageContainingAll(
            "missing required settings: LEASEHOLD_ID, LEASEHOLD_MEMBERS, LEASEHOLD_DIR;",
            "unknown settings: LEASEHOLD_BIND_PROT (",
            "LEASEHOLD_TLS_PASWORD (from the environment; did you mean LEASEHOLD_TLS_PASSWORD?)")
        .withMessageNotContaining("hunter2");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "session-ttl=30 | leasehold.session-ttl: must be written like",
        "bind-port=70000 | leasehold.bind-port: bindPort must be 1 to 65535",
        "dir=\"/data\" | leasehold.dir: the value includes quotes",
        "margin=0,2 | leasehold.margin: must be a number",
        "listener=ture | leasehold.listener: must be true or false",
        "election-timeout-max=100ms | leasehold.election-timeout-max",
        "members.n3=c:3 | leasehold.members is set in two spellings",
        "tls.password=x | missing required settings: leasehold.tls.key, leasehold.tls.trusted",
        "tls.key=k tls.trusted=t tls.password=x tls.password-file=f | both leasehold.tls.password"
      })
  void invalidValuesNameTheirKey(String settings, String message) {
    String lines = (" " + settings).replace(" ", "\nleasehold.");

    assertThatIllegalArgumentException()
        .isThrownBy(() -> read(REQUIRED + lines))
        .withMessageContaining(message);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "dir=data leasehold.client-prefixes=a=hunter2 | leasehold.client-prefixes",
        "dir=/var/lib/leasehold.dleasehold.tls.password=hunter2 | leasehold.tls.password",
        "dir=data --client-prefixes=a=hunter2 | --client-prefixes",
        "bind-host=::1 LEASEHOLD_TLS_PASSWORD=hunter2 | LEASEHOLD_TLS_PASSWORD",
        "tls.password=hunter2 leasehold.client-prefixes[0] = a=a/ | leasehold.client-prefixes",
        "margin=0.3 leasehold.tls.password=hunter2 | leasehold.tls.password"
      })
  void valueWithASecondSettingFailsEvenIfStrictIsOff(String line, String second)
      throws IOException {
    Properties properties =
        load(REQUIRED + "leasehold.strict=false\nleasehold.client-port=3\nleasehold." + line);

    for (ThrowingCallable read :
        List.<ThrowingCallable>of(
            () -> MemberConfig.fromProperties(properties),
            () -> RemoteLeasesConfig.fromProperties(properties))) {
      assertThatIllegalArgumentException()
          .isThrownBy(read)
          .withMessageContaining("contains the setting " + second + ",")
          .withMessageNotContaining("hunter2");
    }
  }

  @Test
  void memberIdsMayHaveThePrefixOfSettings() throws IOException {
    String members = "n1=a:1, leasehold.a=b:2, leasehold_2=c:3";

    assertThat(read(NODE + "leasehold.members=" + members).members())
        .isEqualTo(Member.parseAll(members));
  }

  private static MemberConfig read(String text) throws IOException {
    return MemberConfig.fromProperties(load(text));
  }

  private static Properties load(String text) throws IOException {
    Properties properties = new Properties();
    properties.load(new ByteArrayInputStream(text.getBytes(StandardCharsets.UTF_8)));
    return properties;
  }
}
