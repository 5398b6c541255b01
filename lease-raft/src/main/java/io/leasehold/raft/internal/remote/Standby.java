package io.leasehold.raft.internal.remote;

import static io.leasehold.raft.internal.remote.FailoverPolicy.QUICK_STANDBY_RETRIES;

import io.leasehold.raft.internal.remote.FailoverPolicy.Event;
import io.leasehold.raft.internal.remote.FailoverPolicy.Failures;
import io.leasehold.raft.internal.runtime.ClientRuntime;
import io.leasehold.store.logging.QueuedLogger;
import io.leasehold.store.protocol.proto.ClientProtos.Response;
import io.leasehold.time.Timer;
import java.time.Duration;
import java.util.List;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * An idle stream to a second member, so that a failover needs no handshake. A client has one while
 * it holds or awaits leases. Confined to the strand.
 *
 * <p>It opens within about 40 s of the first lease or the last failover, and closes about a minute
 * after the last lease. After two rejections for lack of room, the client waits longer before its
 * next attempt: about two minutes in a large fleet.
 */
final class Standby implements MemberStream.Owner {
  private static final QueuedLogger LOG = QueuedLogger.of(Standby.class);

  private static final long SECOND_NANOS = 1_000_000_000L;

  /**
   * The longest time between two pings. It is below the members' keepalive interval, so that
   * members need not send pings of their own.
   */
  private static final long CHECK_NANOS = 18 * SECOND_NANOS;

  /**
   * How long the standby stays open after it was last needed, so that a client that holds leases
   * intermittently does not repeat the handshake for each lease.
   */
  private static final long LINGER_NANOS = 60 * SECOND_NANOS;

  private final Candidate.Dialer dialer;
  private final ClientRuntime runtime;
  private final FailoverBudget budget;
  private final MemberAddresses addresses;
  private final RandomGenerator random;
  private @Nullable MemberStream selected;
  private @Nullable MemberStream stream;
  private Timer.@Nullable Cancellable timer;
  private @Nullable Address full;
  private long neededNanos;
  private Failures failures = Failures.NONE;
  private boolean searching;

  Standby(Candidate.Dialer dialer, MemberAddresses addresses, RandomGenerator random) {
    this.dialer = dialer;
    this.runtime = dialer.runtime();
    this.budget = dialer.budget();
    this.addresses = addresses;
    this.random = random;
    this.neededNanos = runtime.nowNanos() - LINGER_NANOS;
  }

  /**
   * Records the client's new active stream, resets the backoff, and closes the standby if it is no
   * longer suitable.
   */
  void selected(MemberStream next) {
    selected = next;
    failures = Failures.NONE;
    full = null;
    if (stream != null && !isSuitable(stream)) {
      discard();
    }
    if (stream == null) {
      cancelTimer();
    }
  }

  /** Marks the standby as needed: the client holds or awaits a lease, or is failing over. */
  void needed() {
    neededNanos = runtime.nowNanos();
    if (timer == null) {
      checkAfter(Event.PENDING);
    }
  }

  /**
   * Transfers the standby stream to a {@link MemberSearch}, which may return it through {@link
   * #offer}. No new standby is opened until the search has {@link #searchEnded ended}.
   *
   * @param member the only acceptable member; empty for any
   * @return null unless there is an established stream to such a member
   */
  @Nullable MemberStream take(String member) {
    searching = true;
    MemberStream taken = stream;
    if (taken == null
        || taken.member().isEmpty()
        || !(member.isEmpty() || member.equals(taken.member()))) {
      return null;
    }
    stream = null;
    return taken;
  }

  void searchEnded() {
    searching = false;
  }

  /**
   * Offers a stream that a {@link MemberSearch} did not select, or the previously active stream. It
   * becomes the standby if it is needed, suitable and better than the current one; otherwise it is
   * closed.
   */
  void offer(MemberStream spare) {
    boolean better = stream == null || (stream.member().isEmpty() && spare.isResponsive());
    if (!better || !isNeeded() || !isSuitable(spare)) {
      spare.close();
      return;
    }
    discard();
    stream = spare;
    spare.transferTo(this);
    spare.demote();
    checkAfter(Candidate.TIMEOUT.toNanos());
  }

  void close() {
    selected = null;
    discard();
  }

  private void discard() {
    cancelTimer();
    if (stream != null) {
      stream.close();
      stream = null;
    }
  }

  private boolean isNeeded() {
    return budget.hasDeadline() || runtime.nowNanos() - neededNanos < LINGER_NANOS;
  }

  private boolean isSuitable(MemberStream spare) {
    if (selected == null) {
      return false;
    }
    if (spare.member().isEmpty()) {
      // A stream that is still connecting is kept only if its address belongs to another member.
      // Through a load balancer, it could reach the current member and replace the stream in use.
      String member = addresses.memberAt(spare.address());
      return !member.isEmpty() && !member.equals(selected.member());
    }
    return !spare.topology().getDraining()
        && !spare.member().equals(selected.member())
        && spare.topology().getClusterId().equals(selected.topology().getClusterId());
  }

  private void check() {
    timer = null;
    MemberStream spare = stream;
    if (!isNeeded()) {
      discard();
    } else if (spare != null) {
      checkHealth(spare);
    } else if (mayOpen()) {
      // Use the known addresses if the DNS lookup is slow.
      timer = runtime.after(Duration.ofSeconds(1), this::open);
      addresses.refresh(this::open, (_, _) -> {});
    } else if (budget.hasDeadline()) {
      checkAfter(Event.PENDING);
    }
  }

  private void checkHealth(MemberStream spare) {
    checkAfter(random.nextLong(CHECK_NANOS * 2 / 3, CHECK_NANOS));
    if (spare.isResponsive()) {
      spare.ping(0, _ -> {});
    }
    if (spare.member().isEmpty()
        || !(budget.isSlow() || (spare.isResponsive() && spare.isReady()))) {
      spare.fail(StreamFailure.TIMEOUT);
    } else {
      failures = Failures.NONE;
      full = null;
    }
  }

  private boolean mayOpen() {
    return stream == null
        && !searching
        && !budget.isSlow()
        && budget.hasDeadline()
        && selected != null
        && selected.isResponsive()
        && selected.topology().getMembersCount() > 1;
  }

  private void open() {
    MemberStream inUse = selected;
    if (inUse == null || !mayOpen()) {
      if (timer != null && stream == null) {
        checkAfter(Event.PENDING);
      }
      return;
    }
    int failed = failures.total();
    List<Address> others =
        addresses
            .select(addresses.inOrder(null), member -> !member.equals(inUse.member()))
            // A report can be out of date too.
            .filter(address -> failed >= QUICK_STANDBY_RETRIES || !addresses.isOutdated(address))
            .toList();
    if (others.isEmpty()) {
      checkAfter(CHECK_NANOS);
      return;
    }
    if (others.size() > 1 && !inUse.address().equals(full)) {
      others = others.stream().filter(address -> !address.equals(full)).toList();
    }
    // Seeds come first. A load balancer is retried, since it may be the only reachable address.
    boolean first =
        failed == 0
            || (others.getFirst().equals(inUse.address()) && failed % QUICK_STANDBY_RETRIES != 0);
    stream =
        dialer.open(
            others.get(first ? 0 : random.nextInt(others.size())),
            dialer.hello().toBuilder(),
            true,
            this);
    checkAfter(Candidate.TIMEOUT.toNanos());
  }

  @Override
  public void onMessage(MemberStream source, Response message) {
    if (isSuitable(source)) {
      source.demote();
    } else {
      source.fail("it cannot be this client's standby");
    }
  }

  @Override
  public void onFailure(MemberStream source, StreamFailure failure) {
    LOG.debug(
        "Client {} has no standby at {}: {}",
        dialer.hello().getName(),
        source.address(),
        failure.reason());
    stream = null;
    Event event =
        switch (failure.kind()) {
          case FULL -> Event.FULL;
          case BUSY -> Event.BUSY;
          case TIMEOUT, OTHER -> source.member().isEmpty() ? Event.REJECTED : Event.LOST;
        };
    full = event == Event.FULL ? source.address() : full;
    checkAfter(event);
  }

  private void checkAfter(Event event) {
    failures = failures.plus(event);
    long spreadNanos = selected == null ? 0 : selected.spreadNanos();
    checkAfter(
        FailoverPolicy.next(
                budget.situation(FailoverState.SERVED, spreadNanos, true), event, failures)
            .draw(random));
  }

  private void checkAfter(long nanos) {
    cancelTimer();
    timer = runtime.after(Duration.ofNanos(nanos), this::check);
  }

  private void cancelTimer() {
    if (timer != null) {
      timer.cancel();
      timer = null;
    }
  }
}
