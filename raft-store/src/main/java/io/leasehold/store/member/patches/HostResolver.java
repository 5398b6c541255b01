package io.leasehold.store.member.patches;

import static java.util.Objects.requireNonNull;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.ratis.thirdparty.com.google.common.net.HostAndPort;
import org.apache.ratis.thirdparty.io.grpc.EquivalentAddressGroup;
import org.apache.ratis.thirdparty.io.grpc.NameResolver;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.apache.ratis.thirdparty.io.grpc.StatusOr;
import org.jspecify.annotations.Nullable;

/**
 * Resolves one channel's host with the JDK, or to a given IP address. The channel retries failed
 * lookups. Mutable state is confined to the channel's synchronization context.
 */
final class HostResolver extends NameResolver {

  private final HostAndPort address;
  private final Optional<byte[]> fixedIp;
  private final Args args;
  private @Nullable Listener2 listener;
  private boolean resolving;

  HostResolver(HostAndPort address, Optional<byte[]> fixedIp, Args args) {
    this.fixedIp = fixedIp;
    this.address = address.withDefaultPort(args.getDefaultPort());
    this.args = args;
  }

  @Override
  public String getServiceAuthority() {
    return address.toString();
  }

  @Override
  public void start(Listener2 listener) {
    this.listener = listener;
    refresh();
  }

  @Override
  public void refresh() {
    if (resolving || listener == null) {
      return;
    }
    resolving = true;
    requireNonNull(args.getOffloadExecutor())
        .execute(() -> {
          var result = ResolutionResult.newBuilder().setAddressesOrError(lookUp()).build();
          args.getSynchronizationContext().execute(() -> deliver(result));
        });
  }

  private StatusOr<List<EquivalentAddressGroup>> lookUp() {
    try {
      Stream<InetAddress> ips =
          fixedIp.isPresent()
              ? Stream.of(InetAddress.getByAddress(fixedIp.get()))
              : Stream.of(InetAddress.getAllByName(address.getHost()));
      return StatusOr.fromValue(
          ips.map(ip -> new EquivalentAddressGroup(new InetSocketAddress(ip, address.getPort())))
              .toList());
    } catch (UnknownHostException | RuntimeException e) {
      return StatusOr.fromStatus(
          Status.UNAVAILABLE.withDescription("cannot resolve " + address.getHost()).withCause(e));
    }
  }

  private void deliver(ResolutionResult result) {
    resolving = false;
    if (listener != null) {
      var _ = listener.onResult2(result);
    }
  }

  @Override
  public void shutdown() {
    listener = null;
  }
}
