package io.leasehold.server.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.leasehold.server.HostPort;
import io.leasehold.server.Main;
import io.leasehold.server.client.NodeClient;
import io.leasehold.servers.ServerProcess;
import io.leasehold.testing.FreePorts;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Access to a node's HTTP port. A wildcard address stands for one beyond loopback. */
final class HttpDefaultsIT {

  private static final Path TLS =
      Path.of("../../raft-store/src/test/resources/tls").toAbsolutePath();
  private static final String TOKEN = "0123456789abcdef";
  private static final List<String> MONITORING =
      List.of("GET /health", "GET /live", "GET /metrics");
  private static final List<String> READS =
      List.of("GET /leases", "HEAD /leases/a", "GET /", "GET /status", "GET /digest");
  private static final List<String> OTHERS =
      List.of("GET /backup", "GET /%62ackup", "DELETE /leases/a?unsafe=true");

  @TempDir Path directory;

  private final HttpClient http = NodeClient.newHttp();
  private final HostPort at = new HostPort(HostPort.LOOPBACK, FreePorts.next());
  private final List<ServerProcess> started = new ArrayList<>();

  @BeforeEach
  void writeTokens() throws IOException {
    Files.writeString(directory.resolve("token"), TOKEN);
    Files.writeString(directory.resolve("identities"), "billing=" + TOKEN + "0");
  }

  @AfterEach
  void stop() {
    started.forEach(ServerProcess::close);
  }

  @Test
  void tokenProtectsEverythingButProbesAndMetrics() throws Exception {
    start("0.0.0.0 TOKEN --insecure-network");

    assertStatus(200, "", MONITORING);
    assertStatus(401, "", READS);
    assertStatus(401, "", OTHERS);
    assertStatus(401, "", List.of("GET /events"));
    assertStatus(200, TOKEN, READS);
    assertStatus(200, TOKEN, OTHERS);
  }

  @Test
  void openReadsExcludeTheBackup() throws Exception {
    start("0.0.0.0 TOKEN --insecure-network --http-protect-reads=false");

    assertStatus(200, "", READS);
    assertStatus(401, "", OTHERS);
  }

  @ParameterizedTest
  @ValueSource(strings = {"127.0.0.1", "0.0.0.0"})
  void memberWithTlsAndNoTokenServesOnlyProbesAndMetrics(String host) throws Exception {
    start(host + " TLS");

    assertStatus(200, "", MONITORING);
    assertStatus(401, "", READS);
    assertStatus(401, "", OTHERS);
    assertStatus(401, TOKEN, OTHERS);
    Run status = Run.of("status", "--http=" + at);
    assertThat(status.code()).isOne();
    assertThat(status.err()).contains("--http-token-file", "--connect");
  }

  @Test
  void trialWithoutTlsOnLoopbackIsOpen() throws Exception {
    start("127.0.0.1");

    assertStatus(200, "", READS);
    assertStatus(200, "", OTHERS);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "0.0.0.0 TLS TOKEN",
        "0.0.0.0 TLS IDENTITIES",
        "0.0.0.0 TOKEN",
        "0.0.0.0 TOKEN --role=client --connect=127.0.0.1:1"
      })
  void tokenInPlaintextBeyondLoopbackFailsTheCheck(String flags) {
    Run run = check(flags);

    assertThat(run.code()).isOne();
    assertThat(run.err()).contains("plaintext", "--http-tls-key", "--insecure-network");
  }

  @Test
  void tokenInPlaintextBeyondLoopbackFailsTheStartBeforeAStoreExists() throws Exception {
    Path output = directory.resolve("output");
    Process node =
        new ProcessBuilder(command("0.0.0.0 TLS TOKEN --end-with-stdin"))
            .redirectErrorStream(true)
            .redirectOutput(output.toFile())
            .start();
    try {
      await()
          .atMost(Duration.ofMinutes(2))
          .until(() -> !node.isAlive() || Files.readString(output).contains(" ready: "));

      assertThat(output).content().contains("cannot start", "remove --http-token-file");
      assertThat(node.exitValue()).isOne();
      assertThat(directory.resolve("data/store")).doesNotExist();
    } finally {
      node.destroyForcibly().waitFor();
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "127.0.0.1 TLS TOKEN",
        "127.0.0.1 IDENTITIES",
        "0.0.0.0 TLS TOKEN HTTPS",
        "0.0.0.0 TLS TOKEN --insecure-network",
        "0.0.0.0 TLS --http-protect-reads"
      })
  void safeOrAllowedSettingsPassTheCheck(String flags) {
    Run run = check(flags);

    assertThat(run.err()).isEmpty();
    assertThat(run.code()).isZero();
  }

  @ParameterizedTest
  @CsvSource({
    "127.0.0.1 IDENTITIES --http-protect-reads=false, beyond its prefixes",
    "127.0.0.1 TOKEN --http-protect-reads=, --http-protect-reads"
  })
  void readsAreNotOpenedByMistake(String flags, String cause) {
    Run run = check(flags);

    assertThat(run.code()).isEqualTo(2);
    assertThat(run.err()).contains(cause);
  }

  @Test
  @EnabledOnOs(OS.LINUX)
  void commandSendsATokenInPlaintextBeyondLoopbackOnlyIfAllowed() {
    start("0.0.0.0 TOKEN --insecure-network");
    String token = "--token-file=" + directory.resolve("token");
    String beyond = "--http=0.0.0.0:" + at.port();

    Run refused = Run.of("leases", beyond, token);

    assertThat(refused.code()).isEqualTo(2);
    assertThat(refused.err()).contains("plaintext", "--http-tls-trusted", "--insecure");
    assertThat(Run.of("leases", "--http=" + at, token).code()).isZero();
    assertThat(Run.of("leases", beyond, token, "--insecure").code()).isZero();
    assertThat(Run.in(Map.of("LEASEHOLD_INSECURE_NETWORK", "true"), "leases", beyond, token).code())
        .isZero();
  }

  private void assertStatus(int status, String token, List<String> requests) throws Exception {
    for (String line : requests) {
      String[] words = line.split(" ", 2);
      HttpRequest.Builder request =
          HttpRequest.newBuilder(URI.create(at.uri() + words[1]))
              .method(words[0], BodyPublishers.noBody());
      if (!token.isEmpty()) {
        request.header("Authorization", "Bearer " + token);
      }
      HttpResponse<Void> response = http.send(request.build(), BodyHandlers.discarding());
      assertThat(response.statusCode()).as(line).isEqualTo(status);
    }
  }

  private void start(String flags) {
    ServerProcess node = ServerProcess.start(directory, command(flags).toArray(String[]::new));
    started.add(node);
    node.awaitReady(NodeClient.of(at)::isHealthy);
  }

  private List<String> command(String flags) {
    Stream<String> java =
        Stream.of(
            Path.of(System.getProperty("java.home"), "bin", "java").toString(),
            "-XX:TieredStopAtLevel=1",
            "-cp",
            System.getProperty("java.class.path"),
            Main.class.getName());
    return Stream.concat(java, arguments(flags).stream()).toList();
  }

  private Run check(String flags) {
    return Run.of(arguments(flags + " --check").toArray(String[]::new));
  }

  /** The first word is the host of the HTTP port. Words in capitals stand for groups of flags. */
  private List<String> arguments(String flags) {
    List<String> words = List.of(flags.split(" ", -1));
    List<String> all =
        new ArrayList<>(
            List.of(
                "node",
                "--cluster=test",
                "--id=n2",
                "--dir=" + directory.resolve("data"),
                "--http=" + new HostPort(words.getFirst(), at.port())));
    if (!words.contains("--role=client")) {
      all.add("--members=n2=127.0.0.1:" + FreePorts.next());
    }
    words.stream().skip(1).map(this::expanded).forEach(all::addAll);
    return all;
  }

  private List<String> expanded(String word) {
    return switch (word) {
      case "TOKEN" -> List.of("--http-token-file=" + directory.resolve("token"));
      case "IDENTITIES" -> List.of("--http-identities-file=" + directory.resolve("identities"));
      case "HTTPS" -> List.of("--http-tls-key=src/test/resources/https/first.pem");
      case "TLS" ->
          List.of(
              "--tls-key=" + TLS.resolve("ec-key.der"),
              "--tls-certificate=" + TLS.resolve("ec.crt"),
              "--tls-trusted=" + TLS.resolve("ca.crt"));
      default -> List.of(word);
    };
  }
}
