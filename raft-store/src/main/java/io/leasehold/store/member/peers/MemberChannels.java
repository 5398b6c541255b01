package io.leasehold.store.member.peers;

import io.leasehold.internal.text.Quoted;
import io.leasehold.store.Member;
import io.leasehold.store.member.connections.CallerGuard;
import io.leasehold.store.member.patches.HostResolverProvider;
import io.leasehold.store.protocol.codec.EntryCodec;
import java.net.InetAddress;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.apache.ratis.grpc.GrpcUtil;
import org.apache.ratis.thirdparty.io.grpc.CallOptions;
import org.apache.ratis.thirdparty.io.grpc.Channel;
import org.apache.ratis.thirdparty.io.grpc.ClientCall;
import org.apache.ratis.thirdparty.io.grpc.ClientInterceptor;
import org.apache.ratis.thirdparty.io.grpc.Context;
import org.apache.ratis.thirdparty.io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import org.apache.ratis.thirdparty.io.grpc.ForwardingClientCallListener.SimpleForwardingClientCallListener;
import org.apache.ratis.thirdparty.io.grpc.ManagedChannel;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.MethodDescriptor;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.apache.ratis.thirdparty.io.grpc.netty.NettyChannelBuilder;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.SslContext;

/**
 * Creates gRPC channels to other members. Thread-safe.
 *
 * @param from this node's peer id
 * @param self this node's entry in its own member list
 * @param tls empty for plaintext
 */
public record MemberChannels(
    String from, Optional<Member> self, Optional<SslContext> tls, Routes routes) {

  /** The response size limit. A response can be larger than its batch, which is limited to 2 MB. */
  private static final int ANSWER_BYTES_MAX = 8 << 20;

  /** Returns a channel that connects on first use, by the member's current route. */
  public ManagedChannel open(Member member) {
    return open(member, routes.pin(member));
  }

  ManagedChannel open(Member member, Optional<Routes.Pin> pin) {
    return open(member, pin.map(Routes.Pin::ip), ip -> routes.reached(member, ip));
  }

  /**
   * Returns a channel that tries a route.
   *
   * @param ip empty to resolve the member's host name
   * @param onResponse receives the address from which each response comes
   */
  ManagedChannel open(Member member, Optional<InetAddress> ip, Consumer<InetAddress> onResponse) {
    NettyChannelBuilder builder =
        NettyChannelBuilder.forTarget(HostResolverProvider.target(member, ip))
            .proxyDetector(_ -> null)
            .disableRetry()
            .directExecutor()
            .maxInboundMessageSize(ANSWER_BYTES_MAX)
            .intercept(new Calls(onResponse));
    tls.ifPresentOrElse(builder::sslContext, builder::usePlaintext);
    return builder.build();
  }

  /**
   * Asks a member for its description. Fails if another process has taken over a pinned address, so
   * that no decision rests on that process.
   *
   * @param pin the one with which the channel was opened
   */
  static CompletableFuture<PeerInfo> ask(
      Channel channel, Optional<Routes.Pin> pin, PeerQuestion question, Duration limit) {
    CompletableFuture<PeerInfo> response = PeerInfoService.ask(channel, question, limit);
    return pin.isEmpty() ? response : response.thenApply(pin.get()::require);
  }

  /**
   * Creates a call outside the current gRPC context. Otherwise a call made while handling a peer's
   * vote or append request would be cancelled as soon as that request is answered.
   */
  private static <Q, R> ClientCall<Q, R> independentCall(
      MethodDescriptor<Q, R> method, CallOptions options, Channel channel) {
    Context previous = Context.ROOT.attach();
    try {
      return channel.newCall(method, options);
    } finally {
      Context.ROOT.detach(previous);
    }
  }

  private static Status printable(Status status) {
    String said = status.getDescription();
    return said == null ? status : status.withDescription(Quoted.line(said));
  }

  /**
   * Adds the caller headers and strips serialized exceptions from trailers. Ratis would deserialize
   * arbitrary classes from them, and the status has the same message.
   */
  private final class Calls implements ClientInterceptor {

    private final Consumer<InetAddress> onResponse;

    Calls(Consumer<InetAddress> onResponse) {
      this.onResponse = onResponse;
    }

    @Override
    public <Q, R> ClientCall<Q, R> interceptCall(
        MethodDescriptor<Q, R> method, CallOptions options, Channel next) {
      return new SimpleForwardingClientCall<>(independentCall(method, options, next)) {
        @Override
        public void start(Listener<R> listener, Metadata headers) {
          headers.put(CallerGuard.FROM, from);
          headers.put(CallerGuard.FORMAT, Integer.toString(EntryCodec.FORMAT));
          self.ifPresent(own -> PeerInfoService.putCaller(headers, own));
          super.start(
              new SimpleForwardingClientCallListener<>(listener) {
                @Override
                public void onHeaders(Metadata responseHeaders) {
                  PeerInfoService.remoteIp(getAttributes()).ifPresent(onResponse);
                  super.onHeaders(responseHeaders);
                }

                @Override
                public void onClose(Status status, Metadata trailers) {
                  trailers.discardAll(GrpcUtil.EXCEPTION_OBJECT_KEY);
                  super.onClose(printable(status), trailers);
                }
              },
              headers);
        }
      };
    }
  }
}
