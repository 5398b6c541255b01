package io.leasehold.server.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.raft.RemoteLeasesConfig;
import io.leasehold.server.HostPort;
import io.leasehold.server.http.HttpNodes;
import io.leasehold.server.node.NodeSettings;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Commands and requests as people type them. */
final class TypedInputTest {

  @ParameterizedTest
  @ValueSource(strings = {"node", "members add", "snapshot restore"})
  void helpShowsTheUsageOfACommand(String command) {
    assertThat(Run.of(("help " + command).split(" ")))
        .isEqualTo(new Run(0, Run.of((command + " --help").split(" ")).out(), ""));
  }

  @Test
  void helpNamesAnUnknownCommand() {
    Run run = Run.of("help", "nod");

    assertThat(run.code()).isEqualTo(2);
    assertThat(run.err()).contains("unknown command nod");
  }

  @ParameterizedTest
  @ValueSource(strings = {"LOCALHOST:%s", " HTTP://Localhost:%s/ "})
  void addressesIgnoreCase(String address) {
    try (HttpNodes nodes = new HttpNodes()) {
      Run run = Run.of("leases", "--http", address.formatted(nodes.address("n1").port()));

      assertThat(run.code()).as(run.err()).isZero();
    }
  }

  @Test
  void rootUrlServesTheStatus() {
    try (HttpNodes nodes = new HttpNodes()) {
      assertThat(nodes.send("n1", "GET", "", "").body())
          .isEqualTo(nodes.send("n1", "GET", "/status", "").body());
    }
  }

  @ParameterizedTest
  @CsvSource({"10S, \"0\", 10000", "PT10S, 0, 10000", "1m30s, \"1.5 s\", 90000"})
  void acquireAcceptsAnyDurationNotation(String ttl, String wait, long millis) {
    try (HttpNodes nodes = new HttpNodes()) {
      assertThat(acquire(nodes, ttl, wait)).endsWith("\"ttlMillis\":" + millis + "}");
    }
  }

  @Test
  void repeatedAcquireReportsTheTtlInForce() {
    try (HttpNodes nodes = new HttpNodes()) {
      acquire(nodes, "10s", "\"0s\"");

      assertThat(acquire(nodes, "60s", "\"0s\""))
          .isEqualTo("{\"acquired\":true,\"fencingToken\":1,\"ttlMillis\":10000}");
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"UTF-8", "UTF-16LE"})
  void tokenFileMayHaveAByteOrderMark(Charset charset, @TempDir Path folder) throws IOException {
    Path file = Files.writeString(folder.resolve("token"), "\uFEFF0123456789abcdef\r\n", charset);

    assertThat(TokenFile.read(file)).isEqualTo("0123456789abcdef");
  }

  @Test
  void tokenStaysOutOfToString() {
    RemoteLeasesConfig config =
        RemoteLeasesConfig.fromProperties(
            Map.of("leasehold.cluster", "test", "leasehold.connect", "127.0.0.1:1"));
    NodeSettings settings =
        NodeSettings.client(config, HostPort.parse("127.0.0.1:1"), Optional.of("hunter2"));

    assertThat(List.of(settings, settings.access()).toString()).doesNotContain("hunter2");
  }

  private static String acquire(HttpNodes nodes, String ttl, String wait) {
    String body =
        "{\"owner\":\"a\",\"ttl\":\"%s\",\"renewal\":\"node\",\"wait\":%s}".formatted(ttl, wait);
    return nodes.send("n1", "POST", "/leases/printer/acquire", body).body();
  }
}
