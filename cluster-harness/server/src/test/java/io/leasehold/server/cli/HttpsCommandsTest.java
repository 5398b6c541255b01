package io.leasehold.server.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.server.HostPort;
import io.leasehold.server.http.HttpAccess;
import io.leasehold.server.http.HttpNodes;
import io.leasehold.server.http.HttpsFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The commands against a node with HTTPS and protected reads. */
final class HttpsCommandsTest {
  private static final String TOKEN = "0123456789abcdef";
  private static final String TRUSTED = "--http-tls-trusted=" + HttpsFiles.CA;

  @TempDir private static Path directory;
  @AutoClose private static final HttpNodes NODES = new HttpNodes();
  private static HostPort at;
  private static HostPort second;
  private static String token;

  @BeforeAll
  static void start() throws IOException {
    at = NODES.startApi("https", access());
    second = NODES.startApi("second", "n2", access());
    token = "--token-file=" + Files.writeString(directory.resolve("token"), TOKEN);
  }

  private static HttpAccess access() throws IOException {
    return HttpAccess.of(HttpNodes.ANY_PORT, Optional.of(TOKEN))
        .withHttps(HttpsFiles.certificate());
  }

  @ParameterizedTest
  @ValueSource(strings = {"status", "leases", "compare --http=SECOND", "snapshot save %2$s"})
  void readNeedsAndSendsTheToken(String command) {
    String line = command.replace("SECOND", second.toString()) + " --http=https://%1$s " + TRUSTED;

    assertThat(run(line).err()).contains("--token-file");
    Run run = run(line + " %3$s");
    assertThat(run.code()).as(run.err()).isZero();
  }

  @Test
  void watchNeedsAndSendsTheToken() {
    assertThat(Run.of("watch", "--http=" + at, TRUSTED).err()).contains("--token-file");
    try (Watching watch = new Watching("--http=" + at, TRUSTED, token)) {
      watch.awaitOutput("n1 is the leader");
    }
  }

  @ParameterizedTest
  @CsvSource({
    "--http=%s, 1, an HTTPS node needs --http-tls-trusted",
    "--http=https://%s, 2, needs the node's CA",
    "--http=%s --tls-trusted=ca, 2, pass the CA as --http-tls-trusted",
    "--http=http://%s --http-tls-trusted=ca, 2, write https://",
    "--connect=%s --http-tls-trusted=ca, 2, applies only to --http",
    "--http=%s --http-tls-trusted=missing, 1, there is no file missing",
    "--http=%s --http-tls-trusted=src/test/resources/https/client.pem, 1, has its CA"
  })
  void mistakeIsReportedWithItsRemedy(String options, int code, String remedy) {
    Run run = run("status " + options);

    assertThat(run.err()).contains(remedy).hasLineCount(1);
    assertThat(run.code()).isEqualTo(code);
  }

  @Test
  void certificateMustNameTheHost() {
    assertThat(Run.of("status", "--http=localhost:" + at.port(), TRUSTED, token).err())
        .contains("TLS with", "matching localhost");
  }

  @Test
  void httpsDoesNotFallBackToPlaintext() {
    assertThat(Run.of("status", "--http=" + NODES.address("n1"), TRUSTED, token).err())
        .contains("check that the node serves HTTPS");
  }

  private static Run run(String line) {
    return Run.of(
        Stream.of(line.split(" "))
            .map(word -> word.formatted(at, directory.resolve("backup.zip"), token))
            .toArray(String[]::new));
  }
}
