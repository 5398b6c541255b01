package io.leasehold.store.member.peers;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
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
import io.leasehold.store.member.connections.CallerGuard;
import io.leasehold.store.member.connections.RefusalLog;
import io.leasehold.store.member.storage.PeerIdentity;
import io.leasehold.testing.RecordedLog;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.io.OutputStream;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.logging.Handler;
import java.util.logging.LogRecord;
import java.util.stream.Stream;
import org.apache.ratis.proto.RaftProtos.GroupListRequestProto;
import org.apache.ratis.proto.RaftProtos.RaftClientRequestProto;
import org.apache.ratis.proto.RaftProtos.RaftGroupIdProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.RaftProtos.SetConfigurationRequestProto;
import org.apache.ratis.proto.RaftProtos.SnapshotManagementRequestProto;
import org.apache.ratis.proto.RaftProtos.TransferLeadershipRequestProto;
import org.apache.ratis.proto.RaftProtos.WriteRequestTypeProto;
import org.apache.ratis.proto.grpc.AdminProtocolServiceGrpc;
import org.apache.ratis.proto.grpc.RaftClientProtocolServiceGrpc;
import org.apache.ratis.proto.grpc.RaftServerProtocolServiceGrpc;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.thirdparty.com.google.protobuf.UnsafeByteOperations;
import org.apache.ratis.thirdparty.io.grpc.CallOptions;
import org.apache.ratis.thirdparty.io.grpc.ClientCall;
import org.apache.ratis.thirdparty.io.grpc.KnownLength;
import org.apache.ratis.thirdparty.io.grpc.ManagedChannel;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.MethodDescriptor;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.apache.ratis.thirdparty.io.grpc.StatusRuntimeException;
import org.apache.ratis.thirdparty.io.grpc.internal.SerializingExecutor;
import org.apache.ratis.thirdparty.io.grpc.netty.GrpcSslContexts;
import org.apache.ratis.thirdparty.io.grpc.stub.ClientCalls;
import org.apache.ratis.thirdparty.io.grpc.stub.StreamObserver;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.SslContext;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.SslContextBuilder;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.SslProvider;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.util.InsecureTrustManagerFactory;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Rejection of peers at the Raft port. Rejections are counted, are logged once, and do not affect
 * lease holders.
 */
@SuppressWarnings("NullAway.Init") // each test starts the node first
final class RefusedPeersIT {

  /** A unique name, because the nodes of concurrent tests use the same logger. */
  private static final String NODE = "guarded";

  private static final SessionId SESSION = new SessionId(1, 1);

  /** How long to send random bytes. Use {@code -Dseconds=60} for a longer run. */
  private static final int SECONDS = Integer.getInteger("seconds", 3);

  @TempDir static Path certificateFolder;
  private static TestCertificates certificates;
  private static TlsFiles first;
  private static TlsFiles second;

  @TempDir Path root;
  @AutoClose private final RecordedLog logged = RecordedLog.of(RefusalLog.class);
  private final Member member = FreeMembers.named(NODE);
  @AutoClose private StoreNode node;
  private long sequence;

  @BeforeAll
  static void makeCertificates() {
    certificates = new TestCertificates(certificateFolder).authority("ca");
    first = certificates.node(NODE, "ca");
    second = certificates.node("n2", "ca");
  }

  private void startWithPlaintext() {
    start(StoreConfig.of("test", NODE, List.of(member), root.resolve(NODE)));
  }

  private void startWithTls() {
    start(StoreConfig.of("test", NODE, List.of(member), root.resolve(NODE)).withTls(first));
  }

  private void start(StoreConfig config) {
    node = SingleNodes.start(config);
    Batch opening =
        Batch.of(
            SESSION, 1, List.of(new Command.OpenSession(NODE, Duration.ofMinutes(5).toNanos())));
    await("the only member is ready to lead")
        .atMost(Duration.ofSeconds(10))
        .ignoreExceptions()
        .until(() -> propose(opening) != null);
    sequence = 1_000;
  }

  private BatchReply propose(Batch batch) throws Exception {
    return node.propose(batch, 0).toCompletableFuture().get(2, TimeUnit.SECONDS);
  }

  private void requireThatHoldersAreServed() throws Exception {
    BatchReply reply = propose(Batch.of(SESSION, ++sequence, List.of()));
    assertThat(reply.status()).isEqualTo(BatchReply.Status.APPLIED);
  }

  /** Asserts that only this kind of rejection was counted, and that it was logged once. */
  private void assertRefused(PeerRefusal kind, int atLeast) throws Exception {
    await("all are counted, and one is logged")
        .atMost(Duration.ofSeconds(10))
        .until(() -> node.refused(kind) >= atLeast && !refusals().isEmpty());
    assertThat(PeerRefusal.values())
        .filteredOn(each -> node.refused(each) > 0)
        .containsExactly(kind);
    assertThat(refusals())
        .singleElement()
        .asString()
        .startsWith("node " + NODE + " rejected 127.0.0.1: " + kind.meaning())
        .doesNotContainPattern("\\p{Cntrl}");
    requireThatHoldersAreServed();
  }

  private List<String> refusals() {
    return logged.messages().stream()
        .filter(message -> message.startsWith("node " + NODE + " "))
        .toList();
  }

  private ManagedChannel channel(Optional<SslContext> tls) {
    return TestChannels.from("n2", tls).open(member);
  }

  private static Optional<SslContext> tls(TlsFiles own) throws IOException {
    return tls(
        SslContextBuilder.forClient().keyManager(own.certificates().toFile(), own.key().toFile()));
  }

  private static Optional<SslContext> tls(SslContextBuilder builder) throws IOException {
    return Optional.of(
        GrpcSslContexts.configure(builder, SslProvider.JDK)
            .trustManager(InsecureTrustManagerFactory.INSTANCE)
            .endpointIdentificationAlgorithm(null)
            .build());
  }

  private static void close(ManagedChannel channel) throws InterruptedException {
    channel.shutdownNow();
    assertThat(channel.awaitTermination(5, TimeUnit.SECONDS)).isTrue();
  }

  private static PeerInfo ask(ManagedChannel channel) throws Exception {
    return PeerInfoService.ask(channel, PeerQuestion.PLAIN, Duration.ofSeconds(5))
        .get(10, TimeUnit.SECONDS);
  }

  private void assertTwoCallsFail(Optional<SslContext> tls) throws Exception {
    for (int i = 0; i < 2; i++) {
      ManagedChannel channel = channel(tls);
      try {
        assertThatThrownBy(() -> ask(channel)).hasCauseInstanceOf(StatusRuntimeException.class);
      } finally {
        close(channel);
      }
    }
  }

  @Test
  void plaintextPeerIsRejectedByATlsNode() throws Exception {
    startWithTls();

    assertTwoCallsFail(Optional.empty());

    assertRefused(PeerRefusal.PLAIN_TEXT, 2);
  }

  @Test
  void tlsPeerIsRejectedByAPlaintextNode() throws Exception {
    startWithPlaintext();

    assertTwoCallsFail(tls(second));

    assertRefused(PeerRefusal.TLS, 2);
  }

  @Test
  void peerWithoutACertificateIsRejected() throws Exception {
    startWithTls();

    assertTwoCallsFail(tls(SslContextBuilder.forClient()));

    assertRefused(PeerRefusal.CERTIFICATE, 2);
  }

  @Test
  void certificateFromAnUntrustedCaIsRejected() throws Exception {
    startWithTls();

    assertTwoCallsFail(tls(certificates.authority("foreign").node("n2", "foreign")));

    assertRefused(PeerRefusal.CERTIFICATE, 2);
  }

  @Test
  void expiredCertificateIsRejected() throws Exception {
    startWithTls();

    assertTwoCallsFail(
        tls(
            certificates.certificate(
                "expired", "ca", "leasehold:test/n2", "-startdate", "-2d", "-validity", "1")));

    assertRefused(PeerRefusal.CERTIFICATE, 2);
    assertThat(refusals().getFirst())
        .contains("the certificate of \"URI:leasehold:test/n2\" expired at 2");
  }

  @Test
  void certificateOfAnotherClusterIsRejected() throws Exception {
    startWithTls();

    assertTwoCallsFail(tls(certificates.certificate("stray", "ca", "leasehold:test2/n2")));

    assertRefused(PeerRefusal.CERTIFICATE, 2);
  }

  private static RequestVoteRequestProto vote(String from, String to, RaftGroupId group) {
    return RequestVoteRequestProto.newBuilder()
        .setServerRequest(
            RaftRpcRequestProto.newBuilder()
                .setRequestorId(ByteString.copyFromUtf8(from))
                .setReplyId(ByteString.copyFromUtf8(to))
                .setRaftGroupId(RaftGroupIdProto.newBuilder().setId(group.toByteString())))
        .setCandidateTerm(1_000)
        .build();
  }

  @Test
  void memberThatImpersonatesAnotherIsRejected() throws Exception {
    startWithTls();
    long term = node.status().term();
    ManagedChannel channel = channel(tls(second));
    try {
      PeerInfo asked = ask(channel);
      PeerIdentity own = PeerIdentity.of(asked.peer());
      String third =
          new PeerIdentity("n3", own.cluster(), own.beginning(), own.incarnation())
              .peer()
              .toString();
      var votes = RaftServerProtocolServiceGrpc.newBlockingStub(channel);

      for (int i = 0; i < 2; i++) {
        assertThatThrownBy(() ->
                votes.requestVote(
                    vote(third, asked.peer().toString(), asked.group().orElseThrow().getGroupId())))
            .hasMessageContaining("the caller claims to be \"n3\"");
      }
    } finally {
      close(channel);
    }

    assertRefused(PeerRefusal.IDENTITY, 2);
    assertThat(node.status().term()).isEqualTo(term);
  }

  @Test
  void nonMemberWithAValidCertificateIsRejected() throws Exception {
    startWithTls();
    CompletableFuture<Throwable> ended = new CompletableFuture<>();
    ManagedChannel channel = channel(tls(second));
    try {
      RaftClientProtocolServiceGrpc.newStub(channel)
          .unordered(new FailureObserver<>(ended))
          .onNext(RaftClientRequestProto.getDefaultInstance());

      assertThat(ended.get(10, TimeUnit.SECONDS))
          .hasMessageContaining("is restricted to members: [n2]");
    } finally {
      close(channel);
    }

    assertRefused(PeerRefusal.NOT_OFFERED, 1);
  }

  /**
   * A removed member may be unaware of its removal. Without TLS, only this check denies it leases.
   */
  @Test
  void batchFromANonMemberIsRejected() throws Exception {
    startWithPlaintext();
    CompletableFuture<Throwable> ended = new CompletableFuture<>();
    ManagedChannel channel = channel(Optional.empty());
    try {
      RaftClientProtocolServiceGrpc.newStub(channel)
          .unordered(new FailureObserver<>(ended))
          .onNext(
              RaftClientRequestProto.newBuilder()
                  .setWrite(WriteRequestTypeProto.getDefaultInstance())
                  .build());

      assertThat(ended.get(10, TimeUnit.SECONDS))
          .hasMessageContaining("only members may send batches: \"n2\"");
    } finally {
      close(channel);
    }

    assertRefused(PeerRefusal.NOT_OFFERED, 1);
  }

  @Test
  void peerOfAnotherClusterIsRejected() throws Exception {
    startWithPlaintext();
    ManagedChannel channel = channel(Optional.empty());
    try {
      PeerInfo asked = ask(channel);
      String self = asked.peer().toString();
      RaftGroupId group = asked.group().orElseThrow().getGroupId();
      var votes = RaftServerProtocolServiceGrpc.newBlockingStub(channel);

      assertThatThrownBy(() -> votes.requestVote(vote("n2@00000000000000000001", self, group)))
          .hasMessageContaining("asks " + self);
      assertThatThrownBy(() ->
              votes.requestVote(
                  vote(self.replace(NODE + "@", "n\n2@"), self, RaftGroupId.randomId())))
          .hasMessageContaining("\"n\\u000a2@");
    } finally {
      close(channel);
    }

    assertRefused(PeerRefusal.OTHER_CLUSTER, 2);
  }

  @Test
  void unknownMethodIsRejected() throws Exception {
    startWithPlaintext();
    ManagedChannel channel = channel(Optional.empty());
    try {
      for (String method : List.of("no.such.Service/method", "noService")) {
        assertThat(sendInFrame(channel, method, new byte[] {1}))
            .as("rejected by the guard, which knows the caller")
            .hasMessageContaining("PERMISSION_DENIED")
            .hasMessageContaining(method + " is not offered");
      }
    } finally {
      close(channel);
    }

    assertRefused(PeerRefusal.NOT_OFFERED, 2);
  }

  @Test
  void adminRequestFromANonMemberIsRejected() throws Exception {
    startWithPlaintext();
    ManagedChannel channel = channel(Optional.empty()); // calls as n2, which is not a member
    try {
      var admin = AdminProtocolServiceGrpc.newBlockingStub(channel);
      assertThatThrownBy(() -> admin.groupList(GroupListRequestProto.getDefaultInstance()))
          .hasMessageContaining("PERMISSION_DENIED");
      assertThatThrownBy(
              () -> admin.snapshotManagement(SnapshotManagementRequestProto.getDefaultInstance()))
          .hasMessageContaining("PERMISSION_DENIED");
      assertThatThrownBy(
              () -> admin.transferLeadership(TransferLeadershipRequestProto.getDefaultInstance()))
          .hasMessageContaining("is restricted to members: \"n2\"");
      assertThatThrownBy(
              () -> admin.setConfiguration(SetConfigurationRequestProto.getDefaultInstance()))
          .hasMessageContaining("is restricted to members: \"n2\"");
    } finally {
      close(channel);
    }

    assertRefused(PeerRefusal.NOT_OFFERED, 4);
  }

  @Test
  void hundredMegabyteMessageIsRejected() throws Exception {
    startWithPlaintext();
    CompletableFuture<Throwable> ended = new CompletableFuture<>();
    ManagedChannel channel = channel(Optional.empty());
    try (GrpcLog grpcLog = GrpcLog.listen()) {
      StreamObserver<RaftClientRequestProto> requests =
          RaftClientProtocolServiceGrpc.newStub(channel).unordered(new FailureObserver<>(ended));
      RaftClientRequestProto.Builder large = RaftClientRequestProto.newBuilder();
      large
          .getMessageBuilder()
          .setContent(UnsafeByteOperations.unsafeWrap(new byte[100 * 1024 * 1024]));

      requests.onNext(large.build());

      assertThat(ended.get(10, TimeUnit.SECONDS)).hasMessageContaining("RESOURCE_EXHAUSTED");
      assertThat(grpcLog.lines).isEmpty();
    } finally {
      close(channel);
    }

    assertRefused(PeerRefusal.TOO_LARGE, 1);
  }

  /** Sends as many messages as a few connections allow, of the largest size that members send. */
  @Test
  void unfinishedMessagesBeyondTheMemoryLimitAreRejected() throws Exception {
    startWithPlaintext();
    List<ManagedChannel> channels =
        Stream.generate(() -> channel(Optional.empty())).limit(5).toList();
    for (ManagedChannel channel : channels) { // connect first, or writes run on gRPC's threads
      ask(channel);
    }
    AtomicInteger unfinished = new AtomicInteger();
    try (PartialMessages partial = new PartialMessages()) {
      for (int i = 0; i < 60; i++) {
        unfinished.incrementAndGet();
        partial.send(channels.get(i % channels.size()), unfinished::decrementAndGet);
      }

      await("all partial messages are written")
          .atMost(Duration.ofSeconds(10))
          .until(() -> partial.sent() == 60);
      for (ManagedChannel channel : channels) { // the next call flushes the written bytes
        var _ = PeerInfoService.ask(channel, PeerQuestion.PLAIN, Duration.ofSeconds(5));
      }

      await("the remaining messages use at most 32 MB")
          .atMost(Duration.ofSeconds(10))
          .until(() -> unfinished.get() * 3 <= 32);
      assertRefused(PeerRefusal.UNFINISHED, 1);
    } finally {
      channels.forEach(ManagedChannel::shutdownNow);
    }
  }

  /**
   * Sends the first 3 MB of 4 MB messages, each on its own thread. gRPC buffers the rest until the
   * message is complete.
   */
  private static final class PartialMessages implements AutoCloseable {

    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final AtomicInteger sent = new AtomicInteger();

    void send(ManagedChannel channel, Runnable ended) {
      ClientCall<byte[], byte[]> call =
          channel.newCall(
              MethodDescriptor.<byte[], byte[]>newBuilder()
                  .setType(MethodDescriptor.MethodType.BIDI_STREAMING)
                  .setFullMethodName(
                      RaftServerProtocolServiceGrpc.getAppendEntriesMethod().getFullMethodName())
                  .setRequestMarshaller(new PartialMarshaller())
                  .setResponseMarshaller(new PartialMarshaller())
                  .build(),
              CallOptions.DEFAULT);
      call.start(
          new ClientCall.Listener<>() {
            @Override
            public void onClose(Status status, Metadata trailers) {
              ended.run();
            }
          },
          new Metadata());
      threads.execute(() -> call.sendMessage(new byte[0]));
    }

    /** Returns the number of partial messages written. */
    int sent() {
      return sent.get();
    }

    @Override
    public void close() {
      threads.shutdownNow();
    }

    private final class PartialMarshaller implements MethodDescriptor.Marshaller<byte[]> {

      @Override
      public InputStream stream(byte[] value) {
        return new BlockingStream();
      }

      @Override
      public byte[] parse(InputStream in) {
        return new byte[0];
      }
    }

    /** A stream that declares its length and blocks before its end. */
    private final class BlockingStream extends InputStream implements KnownLength {

      private int left = 4 << 20;

      @Override
      public int available() {
        return left;
      }

      @Override
      public int read() {
        throw new UnsupportedOperationException("single-byte reads");
      }

      @Override
      public int read(byte[] into, int from, int length) throws IOException {
        if (left <= length) {
          sent.incrementAndGet();
          try {
            new CountDownLatch(1).await();
          } catch (InterruptedException _) {
            throw new InterruptedIOException("the test is over");
          }
        }
        left -= length;
        return length;
      }
    }
  }

  /** Records the stack traces that gRPC logs for invalid messages. */
  private static final class GrpcLog extends Handler implements AutoCloseable {

    private static final List<java.util.logging.Logger> LOGGERS =
        List.of(
            java.util.logging.Logger.getLogger(SerializingExecutor.class.getName()),
            java.util.logging.Logger.getLogger(
                "org.apache.ratis.thirdparty.io.grpc.netty.NettyServerStream"));

    private final Queue<String> lines = new ConcurrentLinkedQueue<>();

    static GrpcLog listen() {
      GrpcLog grpcLog = new GrpcLog();
      LOGGERS.forEach(logger -> logger.addHandler(grpcLog));
      return grpcLog;
    }

    @Override
    public void publish(LogRecord line) {
      lines.add(line.getMessage());
    }

    @Override
    public void flush() {}

    @Override
    public void close() {
      LOGGERS.forEach(logger -> logger.removeHandler(this));
    }
  }

  /** Calls a method with raw bytes as its message. */
  private static Throwable sendInFrame(ManagedChannel channel, String method, byte[] bytes)
      throws Exception {
    MethodDescriptor.Marshaller<byte[]> asIs =
        new MethodDescriptor.Marshaller<>() {
          @Override
          public InputStream stream(byte[] value) {
            return new ByteArrayInputStream(value);
          }

          @Override
          public byte[] parse(InputStream in) {
            return new byte[0];
          }
        };
    CompletableFuture<Throwable> ended = new CompletableFuture<>();
    ClientCalls.asyncUnaryCall(
        channel.newCall(
            MethodDescriptor.<byte[], byte[]>newBuilder()
                .setType(MethodDescriptor.MethodType.UNARY)
                .setFullMethodName(method)
                .setRequestMarshaller(asIs)
                .setResponseMarshaller(asIs)
                .build(),
            CallOptions.DEFAULT),
        bytes,
        new FailureObserver<>(ended));
    return ended.get(10, TimeUnit.SECONDS);
  }

  @Test
  void malformedGrpcMessageIsRejectedWithoutAStackTrace() throws Exception {
    startWithPlaintext();
    byte[] malformed = {(byte) 0xff, (byte) 0xff, 1};
    ManagedChannel channel = channel(Optional.empty());
    try (GrpcLog grpcLog = GrpcLog.listen()) {
      for (String method :
          List.of(
              CallerGuard.PEER_INFO_METHOD,
              RaftServerProtocolServiceGrpc.getRequestVoteMethod().getFullMethodName(),
              RaftServerProtocolServiceGrpc.getAppendEntriesMethod().getFullMethodName(),
              RaftClientProtocolServiceGrpc.getUnorderedMethod().getFullMethodName())) {
        assertThat(sendInFrame(channel, method, malformed))
            .isInstanceOf(StatusRuntimeException.class);
      }
      assertThat(
              sendInFrame(
                  channel,
                  RaftClientProtocolServiceGrpc.getUnorderedMethod().getFullMethodName(),
                  new byte[0]))
          .hasMessageContaining("the request has no type");

      assertRefused(PeerRefusal.UNREADABLE, 5);
      assertThat(grpcLog.lines).isEmpty();
    } finally {
      close(channel);
    }
  }

  private record FailureObserver<T>(CompletableFuture<Throwable> ended)
      implements StreamObserver<T> {

    @Override
    public void onNext(T reply) {}

    @Override
    public void onError(Throwable failure) {
      ended.complete(failure);
    }

    @Override
    public void onCompleted() {
      ended.complete(new IllegalStateException("the call succeeded unexpectedly"));
    }
  }

  @Test
  void randomBytesAreRejectedByAPlaintextNode() throws Exception {
    startWithPlaintext();

    sendRandomBytes();

    assertRefused(PeerRefusal.UNREADABLE, 10);
  }

  @Test
  void randomBytesAreRejectedByATlsNode() throws Exception {
    startWithTls();

    sendRandomBytes();

    assertRefused(PeerRefusal.UNREADABLE, 10);
  }

  private void sendRandomBytes() throws Exception {
    Random random = new Random(4_711);
    long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(SECONDS);
    for (int sent = 0; sent < 10 || System.nanoTime() < end; sent++) {
      byte[] bytes = new byte[1 + random.nextInt(20_000)];
      random.nextBytes(bytes);
      bytes[0] = 'x'; // must not look like the start of TLS or HTTP/2
      try (Socket socket = new Socket(member.host(), member.port())) {
        socket.setSoTimeout(2_000);
        OutputStream out = socket.getOutputStream();
        out.write(bytes);
        out.flush();
        socket.shutdownOutput();
        while (socket.getInputStream().read() >= 0) {
          // until the node closes the connection
        }
      } catch (IOException _) {
        // The node may close the connection during the write.
      }
      requireThatHoldersAreServed();
    }
  }
}
