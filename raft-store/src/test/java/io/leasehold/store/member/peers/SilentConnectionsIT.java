package io.leasehold.store.member.peers;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.leasehold.store.FreeMembers;
import io.leasehold.store.Member;
import io.leasehold.store.PeerRefusal;
import io.leasehold.store.SingleNodes;
import io.leasehold.store.TestCertificates;
import io.leasehold.store.TlsFiles;
import io.leasehold.store.config.StoreConfig;
import io.leasehold.store.core.Batch;
import io.leasehold.store.core.BatchReply;
import io.leasehold.store.core.Command;
import io.leasehold.store.core.SessionId;
import io.leasehold.store.member.StoreNode;
import io.leasehold.store.member.storage.PeerIdentity;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.ratis.thirdparty.io.grpc.ManagedChannel;
import org.apache.ratis.thirdparty.io.grpc.netty.GrpcSslContexts;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.SslContext;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.SslContextBuilder;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.SslProvider;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.util.InsecureTrustManagerFactory;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A flood of connections that send nothing does not lock members out of the Raft port. */
final class SilentConnectionsIT {

  private static final SessionId SESSION = new SessionId(1, 1);
  private static final Duration LIMIT = Duration.ofSeconds(10);
  private static final int KEPT = 2_000;

  /** ConnectionFilter's limit on connections that have sent nothing within the grace period. */
  private static final int WAITING_MAX = 64;

  @TempDir static Path certificateFolder;
  private static TlsFiles first;
  private static TlsFiles second;

  @TempDir Path root;

  @BeforeAll
  static void makeCertificates() {
    TestCertificates certificates = new TestCertificates(certificateFolder).authority("ca");
    first = certificates.node("n1", "ca");
    second = certificates.node("n2", "ca");
  }

  @Test
  void plaintextMemberConnectsDuringTheFlood() throws Exception {
    StoreConfig config = config();

    check(config, Optional.empty());
  }

  @Test
  void tlsMemberConnectsDuringTheFlood() throws Exception {
    SslContext ofMember =
        GrpcSslContexts.configure(
                SslContextBuilder.forClient()
                    .keyManager(second.certificates().toFile(), second.key().toFile()),
                SslProvider.JDK)
            .trustManager(InsecureTrustManagerFactory.INSTANCE)
            .endpointIdentificationAlgorithm(null)
            .build();

    check(config().withTls(first), Optional.of(ofMember));
  }

  private StoreConfig config() {
    return StoreConfig.of("test", "n1", List.of(FreeMembers.named("n1")), root.resolve("n1"));
  }

  private static void check(StoreConfig config, Optional<SslContext> tls) throws Exception {
    try (StoreNode node = SingleNodes.start(config);
        ConnectionFlood flood = new ConnectionFlood(config.self())) {
      Batch opening =
          Batch.of(
              SESSION, 1, List.of(new Command.OpenSession("n1", Duration.ofMinutes(5).toNanos())));
      await("the only member is ready to lead")
          .atMost(LIMIT)
          .ignoreExceptions()
          .until(() -> propose(node, opening) != null);
      flood.start();
      await("the flood has opened all its connections")
          .atMost(LIMIT.multipliedBy(2))
          .until(() -> flood.opened() >= KEPT);

      for (int i = 0; i < 10; i++) {
        await("a member connects")
            .atMost(LIMIT)
            .ignoreExceptions()
            .until(() -> info(config.self(), tls));
      }
      BatchReply reply = propose(node, Batch.of(SESSION, 1_000, List.of()));

      assertThat(reply.status()).isEqualTo(BatchReply.Status.APPLIED);
      flood.stop();
      await("connections past their grace period are closed")
          .atMost(LIMIT)
          .until(() -> info(config.self(), tls) && flood.stillOpen() <= WAITING_MAX);
      assertThat(PeerRefusal.values())
          .filteredOn(each -> node.refused(each) > 0)
          .containsExactly(PeerRefusal.TOO_MANY);
    }
  }

  private static BatchReply propose(StoreNode node, Batch batch) throws Exception {
    return node.propose(batch, 0).toCompletableFuture().get(2, TimeUnit.SECONDS);
  }

  private static boolean info(Member member, Optional<SslContext> tls) throws Exception {
    ManagedChannel channel = TestChannels.from("n2", tls).open(member);
    try {
      return PeerIdentity.of(
              PeerInfoService.ask(channel, PeerQuestion.PLAIN, Duration.ofSeconds(5))
                  .get(10, TimeUnit.SECONDS)
                  .peer())
          .name()
          .equals("n1");
    } finally {
      channel.shutdownNow();
      assertThat(channel.awaitTermination(5, TimeUnit.SECONDS)).isTrue();
    }
  }

  /** Opens 500 connections in each second, and keeps the last 2,000. */
  private static final class ConnectionFlood implements AutoCloseable {

    private final Member member;
    private final InetAddress from = ownAddress();
    private final ScheduledExecutorService thread = Executors.newSingleThreadScheduledExecutor();
    private final Queue<Socket> sockets = new ArrayDeque<>();
    private final AtomicInteger opened = new AtomicInteger();

    ConnectionFlood(Member member) {
      this.member = member;
    }

    /**
     * Prefers a loopback address other than the members', so that the flood counts as another host.
     */
    private static InetAddress ownAddress() {
      try (ServerSocket socket = new ServerSocket(0, 1, InetAddress.getByName("127.0.0.2"))) {
        return socket.getInetAddress();
      } catch (IOException _) {
        return InetAddress.getLoopbackAddress();
      }
    }

    void start() {
      var _ = thread.scheduleAtFixedRate(this::open, 0, 2, TimeUnit.MILLISECONDS);
    }

    int opened() {
      return opened.get();
    }

    private void open() {
      try {
        sockets.add(new Socket(member.host(), member.port(), from, 0));
        opened.incrementAndGet();
        if (sockets.size() > KEPT) {
          sockets.remove().close();
        }
      } catch (IOException _) {
        // The next run retries.
      }
    }

    void stop() {
      thread.shutdownNow();
      await("the flood has stopped").atMost(LIMIT).until(thread::isTerminated);
    }

    /** Counts the connections that the node has not closed. Call {@link #stop} first. */
    int stillOpen() throws IOException {
      int open = 0;
      for (Socket socket : sockets) {
        socket.setSoTimeout(1);
        try {
          while (socket.getInputStream().read(new byte[1_000]) >= 0) {
            // Skips the node's initial bytes.
          }
        } catch (SocketTimeoutException _) {
          open++;
        } catch (IOException _) {
          // The node has closed the connection.
        }
      }
      return open;
    }

    @Override
    public void close() throws IOException {
      stop();
      for (Socket socket : sockets) {
        socket.close();
      }
    }
  }
}
