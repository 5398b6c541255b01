package io.leasehold.harness.chaos.workload;

import io.leasehold.Lease;
import io.leasehold.LeaseLimits;
import io.leasehold.LeaseProvider;
import io.leasehold.LeaseSettings;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;

/**
 * Grows one node's session beyond the size of a message, then forces its reconciliation with a
 * burst of hand-overs from another node. These leases are not recorded. The recorded ones share
 * their session, so the checker sees any failure of that session. Confined to one thread.
 */
final class LargeSession {

  private static final String PREFIX = "large/";

  /** With names and owners of the maximum length, more than gRPC's message limit of 8 MiB. */
  private static final int HELD = 11_000;

  /** Several times the number of events that the store keeps for a session. */
  private static final int CONTENDED = 400;

  private static final int BLOCK_ATTEMPTS = 5;
  private static final int ACQUIRES_IN_FLIGHT = 100;
  private static final Duration TTL = Duration.ofSeconds(10);
  private static final Duration WAIT = Duration.ofMinutes(5);

  private final LeaseProvider leases;
  private final List<Lease> handles = new ArrayList<>();

  LargeSession(LeaseProvider leases) {
    this.leases = leases;
  }

  static boolean contains(String leaseName) {
    return leaseName.startsWith(PREFIX);
  }

  /**
   * Acquires the contended leases on the node that will hand them over. Returns the number held.
   */
  long block() {
    // The cluster has only just started, and its first requests may time out.
    for (int attempt = 0; attempt < BLOCK_ATTEMPTS && held() < CONTENDED; attempt++) {
      handles.clear();
      acquire(0, CONTENDED, Duration.ZERO).forEach(CompletableFuture::join);
    }
    return held();
  }

  /** Queues for the contended leases, acquires all others, and returns how many it holds. */
  long grow() {
    var _ = acquire(0, CONTENDED, WAIT);
    for (int done = 0; done < HELD; done += ACQUIRES_IN_FLIGHT) {
      acquire(CONTENDED + done, ACQUIRES_IN_FLIGHT, Duration.ZERO).forEach(CompletableFuture::join);
    }
    return held();
  }

  /** Releases all leases of {@link #block} at once, which hands them over to the large session. */
  void unblock() {
    handles.forEach(Lease::release);
  }

  long held() {
    return handles.stream().filter(Lease::checkAlive).count();
  }

  private List<CompletableFuture<Boolean>> acquire(int first, int count, Duration wait) {
    return IntStream.range(first, first + count)
        .mapToObj(n -> handle(n).acquire(wait).toCompletableFuture().exceptionally(_ -> false))
        .toList();
  }

  private Lease handle(int number) {
    String name = pad(PREFIX + number, LeaseLimits.NAME_BYTES_MAX);
    Lease lease =
        leases.lease(LeaseSettings.of(name, pad("owner", LeaseLimits.OWNER_BYTES_MAX), TTL));
    lease.releaseOnClose();
    handles.add(lease);
    return lease;
  }

  private static String pad(String text, int length) {
    return text + "-".repeat(length - text.length());
  }
}
