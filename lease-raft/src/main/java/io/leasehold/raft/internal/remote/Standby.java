package io.leasehold.raft.internal.remote;

import io.leasehold.raft.internal.runtime.ClientRuntime;
import io.leasehold.store.clients.ClientProtocol;
import io.leasehold.store.codec.proto.ClientProtos.Response;
import io.leasehold.time.Timer;
import java.time.Duration;
import java.util.List;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * An idle stream to a second member, so that a failover needs no handshake. A client has one while
 * it holds or awaits leases. Confined to the strand.
 */
final class Standby implements MemberStream.Owner {
  private static final Logger LOG = LoggerFactory.getLogger(Standby.class);

  /**
   * A nonexistent member id, sent in a standby's first message. Members that run release 3 do not
   * support standbys, and this id makes them reject the stream before it counts against their
   * connection limit. Earlier releases accept the stream, and the client closes it when they
   * respond.
   */
  private static final String NO_MEMBER = "/";

  private static final long SECOND_NANOS = 1_000_000_000L;

  /**
   * The minimum delay before a standby is opened. By then, a short-lived client has exited and an
   * election is over.
   */
  private static final long DELAY_NANOS = 2 * SECOND_NANOS;

  private static final long SPREAD_NANOS_MAX = 30 * SECOND_NANOS;
  private static final long RETRY_NANOS_MAX = 300 * SECOND_NANOS;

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

  /**
   * The number of retries before the delay starts doubling, since a load balancer may pick the
   * member in use.
   */
  private static final int QUICK_RETRIES = 4;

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
  private int failures;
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
    failures = 0;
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
      checkAfter(delayNanos());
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
    if (spare.supportsStandby()) {
      spare.demote();
    }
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
      return selected.supportsStandby() && !member.isEmpty() && !member.equals(selected.member());
    }
    return spare.supportsStandby()
        && !spare.topology().getDraining()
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
      addresses.refresh(this::open, (name, reason) -> {});
    } else if (budget.hasDeadline()) {
      checkAfter(delayNanos());
    }
  }

  private void checkHealth(MemberStream spare) {
    checkAfter(random.nextLong(CHECK_NANOS * 2 / 3, CHECK_NANOS));
    if (spare.isResponsive()) {
      spare.ping(0, committed -> {});
    }
    if (spare.member().isEmpty()
        || !(budget.isSlow() || (spare.isResponsive() && spare.isReady()))) {
      spare.fail(Network.NO_RESPONSE);
    } else {
      failures = 0;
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
        && selected.supportsStandby()
        && selected.topology().getMembersCount() > 1;
  }

  private void open() {
    MemberStream inUse = selected;
    if (inUse == null || !mayOpen()) {
      if (timer != null && stream == null) {
        checkAfter(delayNanos());
      }
      return;
    }
    List<Address> others =
        addresses
            .select(addresses.inOrder(null), member -> !member.equals(inUse.member()))
            // A report can be out of date too.
            .filter(address -> failures >= QUICK_RETRIES || !addresses.isOutdated(address))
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
        failures == 0 || (others.get(0).equals(inUse.address()) && failures % QUICK_RETRIES != 0);
    stream =
        dialer.open(
            others.get(first ? 0 : random.nextInt(others.size())),
            dialer.hello().toBuilder().setMember(NO_MEMBER),
            true,
            this);
    checkAfter(Candidate.TIMEOUT.toNanos());
  }

  @Override
  public void onMessage(MemberStream source, Response message) {
    if (source.supportsStandby() && isSuitable(source)) {
      source.demote();
    } else {
      source.fail("it cannot be this client's standby");
    }
  }

  @Override
  public void onFailure(MemberStream source, String reason) {
    LOG.debug(
        "Client {} has no standby at {}: {}", dialer.hello().getName(), source.address(), reason);
    stream = null;
    boolean noRoom = reason.contains(ClientProtocol.NO_ROOM_FOR_STANDBY);
    if (noRoom) {
      // After the first full member, retry normally. After the second, back off sharply, so that
      // thousands of clients do not keep reconnecting to members that have no room.
      failures = full == null ? failures : Math.max(failures, QUICK_RETRIES + 4);
      full = source.address();
    }
    int doublings = Math.min(10, Math.max(0, ++failures - QUICK_RETRIES));
    long retryNanos = Math.max(SECOND_NANOS / 2, spreadNanos() / 8) << doublings;
    boolean affectsMany = noRoom || !source.member().isEmpty() || reason.equals(Network.BUSY);
    checkAfter(
        budget.jitter(Math.min(RETRY_NANOS_MAX, retryNanos)) + (affectsMany ? delayNanos() : 0));
  }

  /**
   * Returns the period over which clients spread the opening of their standbys. It grows with the
   * member's number of clients, which may all need a standby at once.
   */
  private long spreadNanos() {
    return selected == null ? 0 : Math.min(SPREAD_NANOS_MAX, 4 * selected.spreadNanos());
  }

  private long delayNanos() {
    return DELAY_NANOS + random.nextLong(spreadNanos() / 8, spreadNanos() + SECOND_NANOS);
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
