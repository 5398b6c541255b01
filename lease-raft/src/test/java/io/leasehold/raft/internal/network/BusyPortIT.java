package io.leasehold.raft.internal.network;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.leasehold.raft.internal.remote.Address;
import io.leasehold.raft.internal.remote.Network;
import io.leasehold.raft.internal.remote.StreamFailure;
import io.leasehold.store.PeerRefusal;
import io.leasehold.store.TestCertificates;
import io.leasehold.store.TlsFiles;
import io.leasehold.store.member.connections.PausablePort;
import io.leasehold.store.protocol.AdminProtocol;
import io.leasehold.store.protocol.ConnectCause;
import io.leasehold.store.protocol.proto.AdminProtos.AdminRequest;
import io.leasehold.store.protocol.proto.ClientProtos.Request;
import io.leasehold.store.protocol.proto.ClientProtos.Response;
import io.leasehold.store.tls.PreparedHandshake;
import io.leasehold.testing.RecordedLog;
import java.io.IOException;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.apache.ratis.thirdparty.io.grpc.ManagedChannel;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.apache.ratis.thirdparty.io.netty.buffer.ByteBufAllocator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Real TLS connections to a client port whose handshake thread is occupied. */
final class BusyPortIT {

  /** The error that proves a completed handshake, since the port has no services. */
  private static final String CONNECTED = "does not offer the request";

  private static final Duration TIMEOUT = Duration.ofSeconds(10);

  private static TlsFiles ofMember;
  private static TlsFiles ofClient;

  private final List<AutoCloseable> opened = new ArrayList<>();

  @AutoClose
  private final RecordedLog log = RecordedLog.of("io.leasehold.store.member.connections");

  @AutoClose private PausablePort port;
  private GrpcNetwork network;
  private Address address;

  @BeforeAll
  static void issue(@TempDir Path directory) {
    TestCertificates certificates = new TestCertificates(directory).authority("ca");
    ofMember = certificates.node("n1", "ca");
    ofClient = certificates.certificate("a", "ca", "leasehold-client:test/a");
  }

  @BeforeEach
  void start(@TempDir Path directory) throws IOException {
    port = new PausablePort(ofMember, directory);
    network = new GrpcNetwork("a", "test", Optional.of(ofClient), false);
    address = new Address("127.0.0.1", port.port());
  }

  @AfterEach
  void closeConnections() throws Exception {
    for (AutoCloseable each : opened) {
      each.close();
    }
  }

  @Test
  void fullPortRejectsNewcomersButServesEstablishedAndAdministrativeCalls() throws IOException {
    ManagedChannel established = channel();
    assertThat(call(established)).succeedsWithin(TIMEOUT).isEqualTo(ConnectCause.OTHER_SERVICE);
    port.pause();
    byte[] hello = clientHello();
    for (int i = 0; i < 128; i++) {
      send(hello);
    }
    await().until(() -> port.waiting() == 128);

    assertThat(open()).succeedsWithin(TIMEOUT).isEqualTo(StreamFailure.BUSY);
    assertThat(call(established)).succeedsWithin(TIMEOUT).isEqualTo(ConnectCause.OTHER_SERVICE);
    CompletableFuture<ConnectCause> admin = call(channel());
    await().until(() -> port.waiting() == 129);
    port.resumeAfter(Duration.ofSeconds(4));

    assertThat(admin).succeedsWithin(TIMEOUT).isEqualTo(ConnectCause.OTHER_SERVICE);
    assertThat(open()).succeedsWithin(TIMEOUT).asString().contains(CONNECTED);
    assertThat(port.rejected(PeerRefusal.TOO_MANY)).isEqualTo(129);
    assertThat(log.warningsWith("node n1 rejected a connection"))
        .singleElement()
        .asString()
        .contains("too many TLS handshakes");
  }

  @Test
  void silentSlowAndClosedPeersDoNotOccupyTheHandshakeQueue() throws IOException {
    port.pause();
    byte[] hello = clientHello();
    send(new byte[0]);
    send(Arrays.copyOf(hello, hello.length - 1));
    Socket leaving = send(hello);
    await().until(() -> port.waiting() == 1);

    leaving.close();
    await().until(() -> port.waiting() == 0);

    send(hello); // never continues its handshake
    port.resumeAfter(Duration.ZERO);
    assertThat(open()).succeedsWithin(TIMEOUT).asString().contains(CONNECTED);
  }

  @Test
  void waitingPeerCannotFillTheMemory() throws IOException {
    port.pause();

    send(Arrays.copyOf(clientHello(), (128 << 10) + 1));

    await().until(() -> port.rejected(PeerRefusal.TOO_LARGE) == 1 && port.waiting() == 0);
  }

  private byte[] clientHello() throws IOException {
    ByteBuffer hello = ByteBuffer.allocate(32 << 10);
    new PreparedHandshake(network.tls().orElseThrow().context(), address.host(), address.port())
        .newEngine(ByteBufAllocator.DEFAULT, address.host(), address.port())
        .wrap(ByteBuffer.allocate(0), hello);
    return Arrays.copyOf(hello.array(), hello.position());
  }

  private Socket send(byte[] bytes) throws IOException {
    Socket socket = new Socket(address.host(), address.port());
    opened.add(socket);
    socket.getOutputStream().write(bytes);
    return socket;
  }

  private ManagedChannel channel() throws IOException {
    ManagedChannel channel = network.channel(address);
    opened.add(channel::shutdownNow);
    return channel;
  }

  private static CompletableFuture<ConnectCause> call(ManagedChannel channel) {
    return AdminProtocol.call(channel, AdminRequest.getDefaultInstance(), TIMEOUT)
        .handle((_, failure) -> ConnectCause.of(Status.fromThrowable(failure)));
  }

  /** Opens a stream, and returns the reason for its end. */
  private CompletableFuture<StreamFailure> open() {
    CompletableFuture<StreamFailure> closed = new CompletableFuture<>();
    Network.Connection connection =
        network.open(
            address,
            List.of(Request.getDefaultInstance()),
            new Network.Listener() {
              @Override
              public void onResponse(Response response) {}

              @Override
              public void onClosed(StreamFailure reason) {
                closed.complete(reason);
              }
            });
    opened.add(connection::close);
    return closed.whenComplete((_, _) -> connection.close());
  }
}
