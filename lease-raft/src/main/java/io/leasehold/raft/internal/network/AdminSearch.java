package io.leasehold.raft.internal.network;

import io.leasehold.internal.text.DurationText;
import io.leasehold.internal.text.Quoted;
import io.leasehold.raft.internal.remote.Address;
import io.leasehold.raft.internal.remote.Network;
import io.leasehold.raft.internal.remote.RecentFailures;
import io.leasehold.store.protocol.AdminCodec;
import io.leasehold.store.protocol.AdminProtocol;
import io.leasehold.store.protocol.proto.AdminProtos.AdminRequest;
import io.leasehold.store.protocol.proto.AdminProtos.AdminResponse;
import io.leasehold.store.protocol.proto.ClientProtos.Failure;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.apache.ratis.thirdparty.io.grpc.ManagedChannel;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.jspecify.annotations.Nullable;

/**
 * Finds a member for one administrative request, by sending a query without effect to one address
 * after another. If an address does not respond within a second, the next one is tried in parallel.
 * Blocks; not thread-safe.
 */
final class AdminSearch implements AutoCloseable {

  private static final Duration STAGGER = Duration.ofSeconds(1);
  private static final int ADDRESSES_MAX = 32;

  private final GrpcNetwork network;
  private final Duration timeout;
  private final List<ManagedChannel> channels = new ArrayList<>();
  private final BlockingQueue<Result> results = new LinkedBlockingQueue<>();
  private final Map<Address, String> failures = new LinkedHashMap<>();
  private @Nullable Result fallback;
  private Fit fallbackFit = Fit.OUTSIDE;
  private int pending;
  private boolean denied;

  /** A member's response, and the open connection to it, which may lead through a balancer. */
  record Result(Address address, ManagedChannel channel, AdminResponse response) {}

  /** How well a member suits a request. */
  enum Fit {
    /**
     * The node has not joined its cluster or has stopped, so it can only report why it does not
     * serve.
     */
    OUTSIDE,
    MEMBER,
    /** The best fit. The search ends at the first such member. */
    PREFERRED
  }

  AdminSearch(GrpcNetwork network, Duration timeout) {
    this.network = network;
    this.timeout = timeout;
  }

  /**
   * Returns the first response with the best fit.
   *
   * @throws IOException with the cause for each address, if all fail
   */
  Result run(List<Address> seeds, AdminRequest query, Function<AdminResponse, Fit> rating)
      throws IOException, InterruptedException {
    Set<Address> tried = new HashSet<>();
    for (Address seed : seeds) {
      for (Address address : resolve(seed)) {
        if (tried.size() < ADDRESSES_MAX && tried.add(address) && send(address, query)) {
          Result result = results.poll(STAGGER.toNanos(), TimeUnit.NANOSECONDS);
          if (result != null && accept(result, rating)) {
            return result;
          }
        }
      }
    }
    while (pending > 0) {
      // This cannot block forever, because every call has a deadline.
      Result result = results.take();
      if (accept(result, rating)) {
        return result;
      }
    }
    if (fallback == null) {
      throw new IOException(RecentFailures.summarize(failures));
    }
    return fallback;
  }

  /** Whether a member denied the query, and none served it. */
  boolean isDenied() {
    return denied && fallback == null;
  }

  private List<Address> resolve(Address seed) {
    try {
      return GrpcNetwork.lookUp(seed);
    } catch (UncheckedIOException _) {
      failures.put(seed, Network.UNKNOWN_HOST);
      return List.of();
    }
  }

  private boolean send(Address address, AdminRequest query) {
    ManagedChannel channel;
    try {
      channel = network.channel(address);
    } catch (IOException e) {
      failures.put(address, String.valueOf(e.getMessage()));
      return false;
    }
    channels.add(channel);
    pending++;
    long openedNanos = network.ticker.nanos();
    var _ =
        AdminProtocol.call(channel, query, timeout)
            .exceptionally(failure ->
                AdminCodec.rejection(Failure.Code.UNAVAILABLE, explain(failure, openedNanos)))
            .thenAccept(response -> results.add(new Result(address, channel, response)));
    return true;
  }

  private String explain(Throwable failure, long openedNanos) {
    Status status = Status.fromThrowable(failure);
    if (status.getCode() == Status.Code.DEADLINE_EXCEEDED) {
      return "no response within %s; check the network and the member"
          .formatted(DurationText.of(timeout));
    }
    Metadata trailers = Status.trailersFromThrowable(failure);
    return ConnectFailures.explain(
        status,
        trailers != null && !trailers.keys().isEmpty(),
        network.tls(),
        Duration.ofNanos(network.ticker.nanos() - openedNanos));
  }

  private boolean accept(Result result, Function<AdminResponse, Fit> rating) {
    pending--;
    if (result.response().hasFailure()) {
      denied |= result.response().getFailure().getCode() == Failure.Code.DENIED;
      failures.put(result.address(), Quoted.line(result.response().getFailure().getMessage()));
      return false;
    }
    Fit fit = rating.apply(result.response());
    if (fallback == null || fit.compareTo(fallbackFit) > 0) {
      fallback = result;
      fallbackFit = fit;
    }
    return fit == Fit.PREFERRED;
  }

  @Override
  public void close() {
    channels.forEach(ManagedChannel::shutdownNow);
  }
}
