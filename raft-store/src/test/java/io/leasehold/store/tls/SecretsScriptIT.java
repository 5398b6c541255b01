package io.leasehold.store.tls;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.leasehold.store.TlsFiles;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs docs/deploy/secrets.sh with the installed openssl. */
final class SecretsScriptIT {

  private static final Path SCRIPT =
      Path.of(System.getProperty("basedir", "."), "../docs/deploy/secrets.sh").toAbsolutePath();
  private static final String PATH = System.getenv().getOrDefault("PATH", "");

  @TempDir Path directory;

  private record Result(int status, String output) {}

  private static Optional<Path> openssl() {
    return Stream.of(PATH.split(File.pathSeparator, -1))
        .map(entry -> Path.of(entry, "openssl"))
        .filter(Files::isExecutable)
        .findFirst();
  }

  @BeforeAll
  static void requireOpenssl() {
    assumeTrue(openssl().isPresent(), "openssl is not on the PATH");
  }

  @Test
  void firstRunCreatesTheCaTheTokenAndTwoClients() throws Exception {
    succeed("shop", "n1", "n2");

    assertThat(contents())
        .containsOnlyKeys(
            "ca.crt",
            "ca.key",
            "ca.srl",
            "leasehold-admin/admin.crt",
            "leasehold-admin/admin.key",
            "leasehold-admin/ca.crt",
            "leasehold-client/ca.crt",
            "leasehold-client/worker.crt",
            "leasehold-client/worker.key",
            "leasehold-members/ca.crt",
            "leasehold-members/http-token",
            "leasehold-members/n1.crt",
            "leasehold-members/n1.key",
            "leasehold-members/n2.crt",
            "leasehold-members/n2.key");
    assertThat(contents().keySet()).allSatisfy(file -> assertThat(mode(file)).endsWith("------"));
    assertThat(contents().get("leasehold-members/http-token")).matches("[0-9a-f]{64}\n");
    assertThat(name("leasehold-members", "n2")).isEqualTo("leasehold:shop/n2");
    assertThat(name("leasehold-client", "worker")).isEqualTo("leasehold-client:shop/worker");
    assertThat(name("leasehold-admin", "admin")).isEqualTo("leasehold-client:shop/admin");
  }

  @Test
  void laterRunsWriteOnlyTheNamedFiles() throws Exception {
    succeed("shop", "n1");

    assertThat(changedBy("shop", "n4", "n4"))
        .containsExactly("leasehold-members/n4.crt", "leasehold-members/n4.key");
    assertThat(changedBy("shop", "--client", "billing"))
        .containsExactly(
            "leasehold-client-billing/billing.crt",
            "leasehold-client-billing/billing.key",
            "leasehold-client-billing/ca.crt");
    assertThat(name("leasehold-members", "n4")).isEqualTo("leasehold:shop/n4");
    assertThat(name("leasehold-client-billing", "billing"))
        .isEqualTo("leasehold-client:shop/billing");
  }

  @Test
  void renewalReplacesOnlyTheCertificateByARenameAndKeepsItsMode() throws Exception {
    succeed("shop", "n1");
    Path certificate = directory.resolve("leasehold-members/n1.crt");
    Files.setPosixFilePermissions(certificate, PosixFilePermissions.fromString("rw-r-----"));
    Object inode = Files.getAttribute(certificate, "fileKey");

    assertThat(changedBy("shop", "n1", "--client", "worker"))
        .containsExactly("leasehold-client/worker.crt", "leasehold-members/n1.crt");
    assertThat(Files.getAttribute(certificate, "fileKey")).isNotEqualTo(inode);
    assertThat(mode("leasehold-members/n1.crt")).isEqualTo("rw-r-----");
    assertThat(name("leasehold-members", "n1")).isEqualTo("leasehold:shop/n1");
  }

  @Test
  void oldCaIssuesForANewClusterNameAndReportsTheChange() throws Exception {
    succeed("shop", "n1");

    assertThat(succeed("shop-2", "n1", "--client", "admin"))
        .contains("n1.crt: changing URI:leasehold:shop/n1 to URI:leasehold:shop-2/n1");
    assertThat(name("leasehold-members", "n1")).isEqualTo("leasehold:shop-2/n1");
    assertThat(name("leasehold-admin", "admin")).isEqualTo("leasehold-client:shop-2/admin");
  }

  @Test
  void acceptsTheLongestNames() throws Exception {
    String cluster = "c".repeat(128);
    String id = "n".repeat(64);
    succeed(cluster, id);

    assertThat(name("leasehold-members", id)).isEqualTo("leasehold:" + cluster + "/" + id);
    assertThat(run(PATH, cluster, id + "n").output()).contains("use at most 64 characters");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      textBlock =
          """
          shop               | 2 | usage: secrets.sh CLUSTER
          my shop;n1         | 2 | invalid cluster name 'my shop'
          shop;../n1         | 2 | invalid member id '../n1'
          shop;n1,n2         | 2 | invalid member id 'n1,n2'
          shop;n1;           | 2 | invalid member id ''
          shop;ca            | 2 | member id 'ca' would overwrite ca.crt
          shop;n1;--client;* | 2 | invalid client identity '*'
          shop;n1;--client   | 2 | --client needs an identity
          shop;--clients;a   | 2 | found the option '--clients'
          --client;billing   | 2 | expected a cluster name
          shop;--client;a    | 1 | there is no CA in
          """)
  void rejectsBadArgumentsAndWritesNothing(String arguments, int status, String message)
      throws Exception {
    Result result = run(PATH, arguments.split(";", -1));

    assertThat(result.output()).contains(message);
    assertThat(result.status()).isEqualTo(status);
    assertThat(directory).isEmptyDirectory();
  }

  @Test
  void neverReplacesAMissingOrIncompleteCa() throws Exception {
    succeed("shop", "n1");

    Files.move(directory.resolve("ca.key"), directory.resolve("saved.key"));
    assertFails(PATH, "ca.crt exists without ca.key");
    Files.delete(directory.resolve("ca.crt"));
    assertFails(PATH, "there is no CA in");
    Files.move(directory.resolve("saved.key"), directory.resolve("ca.key"));
    assertFails(PATH, "ca.key exists without ca.crt");
  }

  @Test
  void rejectsACaThatDoesNotMatchItsKeyOrTheTrustedFile() throws Exception {
    succeed("shop", "n1");
    String other = contents().get("leasehold-admin/admin.crt");

    Files.writeString(directory.resolve("leasehold-members/ca.crt"), other);
    assertFails(PATH, "check that leasehold-members/ca.crt contains ca.crt");
    Files.writeString(directory.resolve("ca.crt"), other);
    assertFails(PATH, "check that ca.key is the key of ca.crt");
  }

  @ParameterizedTest
  @ValueSource(strings = {"genpkey", "req", "rand", "x509", "verify"})
  void failingOpensslFailsTheScriptAndWritesNothing(String command, @TempDir Path bin)
      throws Exception {
    Path wrapper = bin.resolve("openssl");
    Files.writeString(
        wrapper,
        "#!/bin/sh\n[ \"$1\" != %s ] || exit 1\nexec '%s' \"$@\"\n"
            .formatted(command, openssl().orElseThrow()));
    Files.setPosixFilePermissions(wrapper, PosixFilePermissions.fromString("rwx------"));

    assertFails(bin + File.pathSeparator + PATH, "openssl " + command + " failed");
    assertThat(directory).isEmptyDirectory();
  }

  private void assertFails(String path, String message) throws Exception {
    Map<String, String> before = contents();
    Result result = run(path, "shop", "n1", "n4");
    assertThat(result.output()).contains(message);
    assertThat(result.status()).isEqualTo(1);
    assertThat(contents()).isEqualTo(before);
  }

  /** Returns the URI of a certificate that matches its key and is accepted by its CA file. */
  private String name(String secret, String owner) throws Exception {
    Path in = directory.resolve(secret);
    TlsFiles files =
        new TlsFiles(in.resolve(owner + ".key"), in.resolve(owner + ".crt"), in.resolve("ca.crt"));
    PemFiles pem = PemFiles.read(files);
    pem.requireTrusted(files);
    return pem.chain().getFirst().getSubjectAlternativeNames().iterator().next().get(1).toString();
  }

  private String mode(String file) throws IOException {
    return PosixFilePermissions.toString(Files.getPosixFilePermissions(directory.resolve(file)));
  }

  private List<String> changedBy(String... arguments) throws Exception {
    Map<String, String> before = contents();
    succeed(arguments);
    Map<String, String> after = contents();
    assertThat(after.keySet()).containsAll(before.keySet());
    after.entrySet().removeAll(before.entrySet());
    return List.copyOf(after.keySet());
  }

  private Map<String, String> contents() throws IOException {
    Map<String, String> contents = new TreeMap<>();
    try (Stream<Path> files = Files.walk(directory)) {
      for (Path file : files.filter(Files::isRegularFile).toList()) {
        contents.put(directory.relativize(file).toString(), Files.readString(file));
      }
    }
    return contents;
  }

  private String succeed(String... arguments) throws Exception {
    Result result = run(PATH, arguments);
    assertThat(result.status()).as(result.output()).isZero();
    return result.output();
  }

  private Result run(String path, String... arguments) throws Exception {
    List<String> command = new ArrayList<>(List.of("sh", SCRIPT.toString()));
    command.addAll(List.of(arguments));
    ProcessBuilder builder =
        new ProcessBuilder(command).directory(directory.toFile()).redirectErrorStream(true);
    builder.environment().put("PATH", path);
    Process process = builder.start();
    String output = new String(process.getInputStream().readAllBytes(), UTF_8);
    return new Result(process.waitFor(), output);
  }
}
