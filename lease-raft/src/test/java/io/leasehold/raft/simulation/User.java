package io.leasehold.raft.simulation;

import io.leasehold.Lease;
import io.leasehold.LeaseIndeterminateException;
import io.leasehold.LeaseLost;
import io.leasehold.LeaseSettings;
import io.leasehold.LeaseStatus;
import io.leasehold.LeaseUnavailableException;
import io.leasehold.raft.simulation.Violation.Rule;
import io.leasehold.store.core.SessionId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * One user of one lease on one node. Makes random API calls and checks their results. Restarts with
 * its node.
 */
final class User {

  private static final int CALLS_MAX = 4;

  /** The longest wait of a random acquire. */
  static final Duration WAIT_MAX = Duration.ofSeconds(3);

  private final World world;
  private final SimulatedNode node;
  private final GrantHistory history;
  private final HolderInvariants invariants;
  private final LeaseSettings settings;
  private final long thinkNanosMax;
  private final boolean releasesOnClose;
  private final List<CompletableFuture<Boolean>> calls = new ArrayList<>();
  private Lease lease;
  private boolean quiesced;

  User(
      World world,
      SimulatedNode node,
      GrantHistory history,
      HolderInvariants invariants,
      LeaseSettings settings,
      long thinkNanosMax,
      boolean releasesOnClose) {
    this.world = world;
    this.node = node;
    this.history = history;
    this.invariants = invariants;
    this.settings = settings;
    this.thinkNanosMax = thinkNanosMax;
    this.releasesOnClose = releasesOnClose;
    this.lease = node.holder().lease(settings);
  }

  SimulatedNode node() {
    return node;
  }

  /** Starts the user in the node's current process. */
  void begin() {
    lease = node.holder().lease(settings);
    if (releasesOnClose) {
      lease.releaseOnClose();
    }
    var _ = lease.onLost(this::lost);
    calls.clear();
    scheduleNextAction();
  }

  /** Stops the random calls. */
  void quiesce() {
    quiesced = true;
  }

  private void scheduleNextAction() {
    if (!quiesced) {
      SimulatedProcess process = node.process();
      world.after(world.between(0, thinkNanosMax), () -> process.run(this::act));
    }
  }

  private void act() {
    if (quiesced || node.isClosing()) {
      return;
    }
    switch (world.random().nextInt(24)) {
      case 0, 1, 2, 3, 4, 5, 6, 7 -> acquire(Duration.ZERO);
      case 8, 9, 10, 11, 12 -> acquire(Duration.ofNanos(world.between(1, WAIT_MAX.toNanos())));
      case 13, 14, 15, 16, 17, 18 -> release();
      case 19, 20 -> cancel();
      case 21, 22 -> find();
      default -> revoke();
    }
    scheduleNextAction();
  }

  private void acquire(Duration wait) {
    if (calls.size() < CALLS_MAX) {
      var _ = call(wait);
    }
  }

  /** Calls acquire and checks the result. */
  @SuppressWarnings("ReferenceEquality") // Identity is intended.
  CompletableFuture<Boolean> call(Duration wait) {
    long calledNanos = world.nanos();
    world.log(() -> "%s calls acquire, waits %s".formatted(this, wait));
    CompletableFuture<Boolean> call = lease.acquire(wait).toCompletableFuture();
    calls.add(call);
    CompletionStage<Boolean> _ =
        call.whenComplete((granted, failure) -> {
          calls.removeIf(each -> each == call);
          world.log(() -> "%s receives %s %s".formatted(this, granted, failure));
          if (granted == null) {
            count(failure);
          } else if (granted) {
            granted();
          } else {
            refused(calledNanos);
          }
        });
    return call;
  }

  private void count(Throwable failure) {
    if (failure instanceof LeaseIndeterminateException) {
      world.count(Occurrence.ACQUIRE_UNKNOWN);
    } else if (failure instanceof LeaseUnavailableException) {
      world.count(Occurrence.ACQUIRE_UNAVAILABLE);
    } else {
      world.count(Occurrence.ACQUIRE_CANCELLED);
    }
  }

  private void granted() {
    world.count(Occurrence.ACQUIRE_TRUE);
    lease.fencingToken().ifPresent(token -> invariants.delivered(node, token));
  }

  private void refused(long calledNanos) {
    world.count(Occurrence.ACQUIRE_FALSE);
    Optional<SessionId> session = node.holder().session();
    boolean justified =
        history.anySince(
            settings.name(),
            calledNanos,
            period ->
                !period.holder.owner().equals(settings.owner())
                    || session.filter(period.holder.session()::equals).isEmpty());
    if (!justified) {
      world.fail(
          new Violation(
              Rule.HONEST_REFUSAL, this + " was rejected, but the lease had no other holder"));
    }
  }

  /** Calls release, even if the lease is not held. */
  CompletionStage<Void> release() {
    OptionalLong token = lease.fencingToken();
    world.log(() -> "%s calls release of %s".formatted(this, token));
    CompletionStage<Void> released = lease.release();
    token.ifPresent(given -> invariants.released(node, given));
    return released.whenComplete((_, failure) -> {
      if (failure instanceof LeaseIndeterminateException) {
        world.count(Occurrence.RELEASE_UNKNOWN);
      }
    });
  }

  private void cancel() {
    if (!calls.isEmpty()) {
      world.log(() -> "%s cancels a call".formatted(this));
      calls.get(world.random().nextInt(calls.size())).cancel(false);
    }
  }

  private void find() {
    long calledNanos = world.nanos();
    var _ =
        node.holder()
            .inspector()
            .find(settings.name())
            .thenAccept(found -> checkFindResult(found, calledNanos));
  }

  private void checkFindResult(Optional<LeaseStatus> found, long calledNanos) {
    boolean matchesHistory =
        found.isPresent()
            ? history.anySince(
                settings.name(), calledNanos, period -> period.token == found.get().fencingToken())
            : history.freeSince(settings.name(), calledNanos);
    if (!matchesHistory) {
      world.fail(
          new Violation(Rule.INSPECTION, "%s read the stale state %s".formatted(this, found)));
    }
  }

  private void revoke() {
    var _ =
        node.holder()
            .inspector()
            .find(settings.name())
            .thenAccept(found ->
                found.ifPresent(status -> {
                  world.log(() -> "%s revokes %s".formatted(this, status));
                  var unusedRevocation =
                      node.holder()
                          .inspector()
                          .revoke(settings.name(), status.fencingToken(), "to see");
                }));
  }

  private void lost(LeaseLost lost) {
    world.log(() -> "%s is notified of %s".formatted(this, lost));
    switch (lost.reason()) {
      case EXPIRED -> world.count(Occurrence.LOST_EXPIRED);
      case UNREACHABLE -> world.count(Occurrence.LOST_UNREACHABLE);
      case REVOKED -> world.count(Occurrence.LOST_REVOKED);
      case CLOSED -> world.count(Occurrence.LOST_CLOSED);
      case TAKEN_OVER, SESSION_LOST -> {} // rare: the local deadline usually passes first
    }
    try {
      invariants.lost(node, lost);
    } catch (Violation violation) {
      world.fail(violation); // the node would only log a handler's exception
    }
    if (!quiesced && !node.isClosing()) {
      switch (world.random().nextInt(4)) {
        case 0 -> acquire(Duration.ZERO);
        case 1 -> {
          var _ = release();
        }
        default -> {}
      }
    }
  }

  /** Returns whether every acquire has completed. */
  boolean allCallsCompleted() {
    return calls.isEmpty();
  }

  @Override
  public String toString() {
    return "%s@%s on %s".formatted(settings.owner(), settings.name(), node.name());
  }
}
