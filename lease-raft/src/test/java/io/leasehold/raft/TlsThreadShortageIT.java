package io.leasehold.raft;

import static io.leasehold.raft.ServingCluster.LIMIT;
import static io.leasehold.raft.ServingCluster.NAME;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.leasehold.LeaseSettings;
import io.leasehold.store.ChildJvm;
import io.leasehold.store.FreeMembers;
import io.leasehold.store.TestCertificates;
import io.leasehold.store.ThreadLimit;
import io.leasehold.store.TlsFiles;
import io.leasehold.store.tls.ClientTls;
import java.io.IOException;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.FutureTask;
import org.apache.ratis.thirdparty.io.netty.buffer.ByteBufAllocator;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Either end of a TLS connection, in a JVM for which no thread starts for a while. */
@EnabledOnOs(OS.LINUX)
final class TlsThreadShortageIT {

  private static final String LIMITED = "limited";
  private static final String RESTARTED = "restarted";

  private static TlsFiles ofMember;
  private static TlsFiles ofClient;

  @TempDir Path root;

  @BeforeAll
  static void issue(@TempDir Path directory) {
    TestCertificates certificates = new TestCertificates(directory).authority("ca");
    ofMember = certificates.certificate("n1", "ca", "leasehold:" + NAME + "/n1");
    ofClient = certificates.certificate("a", "ca", "leasehold-client:" + NAME + "/a");
  }

  @Test
  void clientPortServesASingleCallerAfterAShortage() throws Exception {
    try (ThreadLimit limit = ThreadLimit.create()) {
      new ChildJvm(root).run(Port.class, limit.group(), encode(ofMember), encode(ofClient));
    }
  }

  static final class Port {
    private static final int HANDSHAKE_RECORD = 22;

    public static void main(String[] args) throws Exception {
      Awaitility.pollInSameThread();
      ThreadLimit limit = new ThreadLimit(args[0]);
      int port = FreeMembers.named("n1").port();
      RaftLeases member = RaftLeases.start(member(Path.of("data"), port, decode(args[1])));
      await().until(() -> member.health().toCompletableFuture().join().serves());
      byte[] hello = clientHello(decode(args[2]));
      for (int i = 0; i < 8; i++) { // starts each of the port's event loops
        assertThat(firstByteOfResponse(port, hello, LIMIT)).isEqualTo(HANDSHAKE_RECORD);
      }
      awaitNoThread("clients-handshakes");

      limit.impose(0);
      assertThatThrownBy(() -> firstByteOfResponse(port, hello, Duration.ofSeconds(2)))
          .isInstanceOf(SocketTimeoutException.class);
      await().during(Duration.ofSeconds(1)).until(() -> true); // the port sees the caller leave
      limit.lift();

      assertThat(firstByteOfResponse(port, hello, LIMIT)).isEqualTo(HANDSHAKE_RECORD);
    }

    private static byte[] clientHello(TlsFiles files) throws IOException {
      ByteBuffer hello = ByteBuffer.allocate(32 << 10);
      new ClientTls("a", NAME, files, Instant::now)
          .context()
          .newEngine(ByteBufAllocator.DEFAULT)
          .wrap(ByteBuffer.allocate(0), hello);
      return Arrays.copyOf(hello.array(), hello.position());
    }

    private static int firstByteOfResponse(int port, byte[] hello, Duration timeout)
        throws IOException {
      try (Socket socket = new Socket("127.0.0.1", port)) {
        socket.setSoTimeout((int) timeout.toMillis());
        socket.getOutputStream().write(hello);
        return socket.getInputStream().read();
      }
    }
  }

  @Test
  void clientReconnectsIfItsConnectionBrokeDuringAShortage() throws Exception {
    int port = FreeMembers.named("n1").port();
    MemberConfig config = member(root.resolve("data"), port, ofMember);
    RaftLeases member = RaftLeases.start(config);
    try (ThreadLimit limit = ThreadLimit.create()) {
      FutureTask<String> client =
          new FutureTask<>(() ->
              new ChildJvm(root)
                  .run(Client.class, limit.group(), "127.0.0.1:" + port, encode(ofClient)));
      new Thread(client, "client-jvm").start();
      await().forever().until(() -> Files.exists(root.resolve(LIMITED)) || client.isDone());

      member.close();
      member = RaftLeases.start(config);
      Files.createFile(root.resolve(RESTARTED));

      assertThat(client.get()).doesNotContain("restart the process");
    } finally {
      member.close();
    }
  }

  static final class Client {
    public static void main(String[] args) throws Exception {
      Awaitility.pollInSameThread();
      ThreadLimit limit = new ThreadLimit(args[0]);
      RemoteLeases client =
          RemoteLeases.connect(
              RemoteLeasesConfig.of(NAME, args[1])
                  .withTls(decode(args[2]))
                  .withRequestTimeout(LIMIT));
      assertAcquires(client, "before");
      awaitNoThread("lease-connect");

      limit.impose(0);
      Files.createFile(Path.of(LIMITED));
      await().during(Duration.ofSeconds(2)).until(() -> Files.exists(Path.of(RESTARTED)));
      limit.lift();

      assertAcquires(client, "after");
    }

    private static void assertAcquires(RemoteLeases client, String name) {
      assertThat(client.lease(LeaseSettings.of(name, "a", Duration.ofMinutes(1))).acquire())
          .succeedsWithin(LIMIT)
          .isEqualTo(true);
    }
  }

  private static MemberConfig member(Path directory, int port, TlsFiles files) {
    return MemberConfig.of(NAME, "n1", List.of(FreeMembers.named("n1")), directory)
        .withTls(files)
        .withClientPort(port);
  }

  /** Waits until a pool's idle threads have ended, so that its next task needs a new one. */
  private static void awaitNoThread(String suffix) {
    await()
        .until(() ->
            Thread.getAllStackTraces().keySet().stream()
                .noneMatch(thread -> thread.getName().endsWith(suffix)));
  }

  private static String encode(TlsFiles files) {
    return files.key() + "\n" + files.certificates() + "\n" + files.trusted();
  }

  private static TlsFiles decode(String text) {
    List<Path> paths = text.lines().map(Path::of).toList();
    return new TlsFiles(paths.get(0), paths.get(1), paths.get(2));
  }

  private static ConditionFactory await() {
    return Awaitility.await().atMost(LIMIT);
  }
}
