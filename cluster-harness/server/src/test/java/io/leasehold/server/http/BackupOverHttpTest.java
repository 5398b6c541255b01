package io.leasehold.server.http;

import static io.leasehold.testing.Waits.awaitFailure;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.leasehold.server.HostPort;
import io.leasehold.server.client.NodeClient;
import io.leasehold.store.member.port.admin.BackupSender;
import io.leasehold.store.member.storage.backup.BackupFile;
import io.leasehold.store.tls.HttpsCertificate;
import io.leasehold.testing.RecordedLog;
import java.io.EOFException;
import java.io.IOException;
import java.io.OutputStream;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.stream.IntStream;
import javax.net.SocketFactory;
import javax.net.ssl.SSLException;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class BackupOverHttpTest {

  /** More than the socket buffers hold. */
  private static final int SIZE = 24 << 20;

  @TempDir private Path spool;
  @TempDir private Path downloads;
  @AutoClose private final HttpNodes nodes = new HttpNodes();
  private HttpAccess access = HttpAccess.of(HttpNodes.ANY_PORT, Optional.empty());

  @Test
  void backupsWaitBehindAPausedDownloadWithoutASpoolFileOfTheirOwn() throws IOException {
    HostPort at = start(Duration.ofHours(1));
    List<CompletableFuture<Path>> requests;
    try (Socket paused = new Socket(at.host(), at.port())) {
      requestAndPause(paused);
      nodes.backupPadding = 0;
      requests =
          IntStream.range(0, 9)
              .mapToObj(i -> NodeClient.of(at).backup(downloads.resolve(i + ".zip")))
              .toList();

      // The rejection of the ninth shows that the other eight wait.
      assertThat(
              awaitFailure(
                  CompletableFuture.anyOf(requests.toArray(CompletableFuture<?>[]::new)),
                  Duration.ofMinutes(1)))
          .hasMessageContaining("already sending a backup");
      assertThat(spool.toFile().list()).hasSize(1);
    }

    await().atMost(Duration.ofMinutes(1)).until(() -> requests.stream().allMatch(Future::isDone));
    assertThat(requests)
        .filteredOn(request -> !request.isCompletedExceptionally())
        .hasSize(8)
        .allSatisfy(request -> assertThat(BackupFile.report(request.join())).isPresent());
    assertThat(spool).isEmptyDirectory();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void stalledReaderIsDisconnected(boolean https) throws IOException {
    access = https ? access.withHttps(HttpsFiles.certificate()) : access;
    HostPort at = start(Duration.ofSeconds(1));
    SocketFactory sockets =
        https
            ? HttpsCertificate.trusting(HttpsFiles.CA).getSocketFactory()
            : SocketFactory.getDefault();
    try (RecordedLog log = RecordedLog.of(BackupResponse.class);
        Socket paused = sockets.createSocket(at.host(), at.port())) {
      requestAndPause(paused);

      await().until(() -> !log.warningsWith("read nothing").isEmpty());

      assertThat(spool).isEmptyDirectory();
      try {
        assertThat(paused.getInputStream().transferTo(OutputStream.nullOutputStream()))
            .isLessThan(SIZE);
      } catch (SSLException truncatedRecord) {
        assertThat(truncatedRecord).hasRootCauseInstanceOf(EOFException.class);
      }
    }
  }

  @Test
  void backupsInARowAreNotRejected() {
    for (int i = 0; i < 50; i++) {
      assertThat(nodes.send("n1", "GET", "/backup", "").statusCode()).isEqualTo(200);
    }
  }

  private HostPort start(Duration stallTimeout) {
    nodes.backupPadding = SIZE;
    nodes.backupSender =
        Optional.of(
            new BackupSender(
                "n1", () -> spool.resolve(UUID.randomUUID().toString()), stallTimeout));
    return nodes.startApi("api", access);
  }

  private static void requestAndPause(Socket socket) throws IOException {
    socket.setSoTimeout(30_000);
    socket
        .getOutputStream()
        .write("GET /backup HTTP/1.1\r\nHost: 127.0.0.1\r\n\r\n".getBytes(UTF_8));
    assertThat(socket.getInputStream().readNBytes(12)).asString(UTF_8).isEqualTo("HTTP/1.1 200");
  }
}
