package io.leasehold.server.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assumptions.assumeThat;
import static org.awaitility.Awaitility.await;

import com.sun.management.UnixOperatingSystemMXBean;
import io.leasehold.server.HostPort;
import io.leasehold.server.client.NodeClient;
import io.leasehold.server.wire.AcquireAnswer;
import io.leasehold.server.wire.EventView;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Opens more connections to a node than its limit allows. */
final class ConnectionLimitTest {

  private static final Duration TTL = Duration.ofSeconds(3);

  private final HttpNodes nodes = new HttpNodes();
  private final List<Socket> idleSockets = new ArrayList<>();

  @AfterEach
  void close() throws IOException {
    for (Socket each : idleSockets) {
      each.close();
    }
    nodes.close();
  }

  @Test
  void idleConnectionsEvictNoStreamOrPendingAcquire() throws IOException {
    NodeClient n1 = nodes.client("n1");
    List<EventView> seen = new CopyOnWriteArrayList<>();
    CompletableFuture<Void> stream = n1.events(seen::add);
    await("the stream").until(() -> !seen.isEmpty());
    NodeClient.await(nodes.client("n2").acquire("printer", "b", TTL, Duration.ZERO));
    CompletableFuture<AcquireAnswer> waiting =
        n1.acquire("printer", "a", TTL, Duration.ofMinutes(1));
    await("a place in the queue").until(() -> NodeClient.await(n1.find("printer")).waiters() == 1);

    HostPort at = nodes.address("n1");
    for (int i = 0; i < Connections.OPEN_MAX + 50; i++) {
      Socket idle = new Socket(at.host(), at.port());
      idle.setSoTimeout(10_000);
      idleSockets.add(idle);
      if (i % 2 == 0) { // incomplete request headers
        idle.getOutputStream()
            .write("GET /status HTTP/1.1\r\n".getBytes(StandardCharsets.US_ASCII));
      }
    }

    assertThat(isClosed(idleSockets.getFirst()))
        .as("the oldest idle connection is closed")
        .isTrue();
    assertThat(NodeClient.await(n1.status()).node()).isEqualTo("n1");
    NodeClient.await(nodes.client("n2").release("printer", "b"));
    assertThat(waiting).succeedsWithin(Duration.ofSeconds(10)).matches(AcquireAnswer::acquired);
    await("the grant on the stream")
        .until(() -> seen.stream().anyMatch(event -> "a".equals(event.owner())));
    assertThat(stream).isNotDone();
  }

  @Test
  void connectionBurstKeepsOpenFilesNearTheConnectionLimit() throws IOException {
    assumeThat(ManagementFactory.getOperatingSystemMXBean())
        .isInstanceOf(UnixOperatingSystemMXBean.class);
    assumeThat(Path.of("/dev/fd")).as("the list of open files").isDirectory();
    HostPort at = nodes.address("n1");
    int connections = Connections.OPEN_MAX + 1_800;
    long before = openFiles();
    long peak = 0;

    for (int i = 0; i < connections; i++) {
      idleSockets.add(new Socket(at.host(), at.port()));
      if (i % 250 == 0) { // sample rarely: counting is slow and lets the server catch up
        peak = Math.max(peak, openFiles() - idleSockets.size());
      }
    }

    assertThat(peak - before)
        .isLessThan(Connections.OPEN_MAX + 3 * OneLoopTransport.ACCEPTS_PER_TURN);
  }

  @Test
  void waitingAcquiresLeaveRoomForShortRequests() {
    NodeClient n1 = nodes.client("n1");
    NodeClient.await(nodes.client("n2").acquire("printer", "b", TTL, Duration.ZERO));
    List<CompletableFuture<AcquireAnswer>> waits = new ArrayList<>();
    for (int i = 0; i < LeaseRoutes.ACQUIRES_MAX + 20; i++) {
      waits.add(n1.acquire("printer", "a" + i, TTL, Duration.ofMinutes(1)));
      // Without /proc, as on macOS, the accept queue holds only 128 connections.
      if (waits.size() % 100 == 0 && waits.size() <= LeaseRoutes.ACQUIRES_MAX) {
        await("the acquires so far are queued")
            .until(() -> NodeClient.await(n1.find("printer")).waiters() == waits.size());
      }
    }

    await("acquires beyond the limit are rejected")
        .until(
            () -> waits.stream().filter(CompletableFuture::isCompletedExceptionally).count() == 20);

    assertThat(n1.isHealthy()).isTrue();
    NodeClient.await(nodes.client("n2").release("printer", "b"));
    await("the first waiter is granted the lease")
        .until(() ->
            waits.stream().anyMatch(each -> each.isDone() && !each.isCompletedExceptionally()));
  }

  private static long openFiles() {
    return ManagementFactory.getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean unix
        ? unix.getOpenFileDescriptorCount()
        : 0;
  }

  private static boolean isClosed(Socket socket) {
    try {
      return socket.getInputStream().read() < 0;
    } catch (java.net.SocketTimeoutException _) {
      return false;
    } catch (IOException reset) {
      return true;
    }
  }
}
