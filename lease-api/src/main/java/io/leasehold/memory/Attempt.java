package io.leasehold.memory;

import io.leasehold.LeaseException;
import io.leasehold.LeaseIndeterminateException;
import io.leasehold.LeaseSettings;
import io.leasehold.LeaseUnavailableException;
import io.leasehold.holder.Trust;
import io.leasehold.time.Timer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * An acquire, shared by all calls made while it is in progress. Confirms an existing grant, requests the lease with retries, or waits in the queue. Guarded by the store's lock.
 */
final class Attempt {

  private enum Phase {
    /**
     * A request is in flight.
     */
    ASKED,
    /**
     * Another holder has the lease; waiting to retry.
     */
    PAUSING,
    /**
     * Waiting in the store's queue.
     */
    QUEUED,
    ENDED
  }

  private final Node node;
  private final Hold hold;
  private final LeaseSettings settings;
  private final long trustNanos;
  private final List<Caller> callers = new ArrayList<>();

  /**
   * Releases that will undo this acquire.
   */
  private final List<CompletableFuture<Void>> releases = new ArrayList<>();

  /**
   * Deferred calls: the first acquire after such a release, and all later calls.
   */
  private final List<Runnable> followers = new ArrayList<>();

  private Phase phase = Phase.ASKED;
  private boolean released;
  private int triesLeft;
  private long acquisitionId;

  private Timer.Cancellable request = () -> {};
  private Timer.Cancellable pause = () -> {};

  Attempt(Node node, Hold hold, LeaseSettings settings) {
    this.node = node;
    this.hold = hold;
    this.settings = settings;
    this.trustNanos = Trust.nanosOf(settings);
    this.triesLeft = settings.acquireRetries();
  }


  /** One call of acquire. */
  private final class Caller {

    private final CompletableFuture<Boolean> answer;
    private final long waitsUntilNanos;
    private final boolean waits;
    private Timer.@Nullable Cancellable waitEnd;

    Caller(CompletableFuture<Boolean> answer, Duration maxWait) {
      this.answer = answer;
      this.waits = !maxWait.isZero();
      this.waitsUntilNanos = node.nanos() + saturatedNanos(maxWait);
    }

    void startWait() {
      long leftNanos = waitsUntilNanos - node.nanos();
      if (leftNanos <= 0) {
        endWait(this);
      } else if (waitEnd == null) {
        waitEnd = node.schedule(Duration.ofNanos(leftNanos), () -> endWait(this));
      }
    }

    void stopWait() {
      if (waitEnd != null) {
        waitEnd.cancel();
      }
    }
  }

  /**
   * Returns whether a release will undo this acquire, so later acquires must be deferred.
   */
  boolean isBeingUndone() {
    return released || !releases.isEmpty();
  }

  /**
   * Returns whether any call is deferred until this operation ends.
   */
  boolean hasFollowers() {
    return !followers.isEmpty();
  }

  /**
   * Defers a call until this operation has ended and its releases are sent.
   */
  void follow(Runnable call) {
    followers.add(call);
  }

  /** Adds a call. */
  void join(CompletableFuture<Boolean> answer, Duration maxWait) {
    Caller caller = new Caller(answer, maxWait);
    callers.add(caller);
    if (phase == Phase.QUEUED) {
      startWaits();
    } else if (phase == Phase.PAUSING && caller.waits) {
      pause.cancel();
      ask();
    }
  }

  /**
   * Removes a caller that completed its own stage. Withdraws the acquire if it was the last.
   */
  void forget(CompletableFuture<Boolean> answer) {
    Optional<Caller> leaving =
        callers.stream().filter(caller -> caller.answer == answer).findFirst();
    if (leaving.isEmpty()) {
      return;
    }
    leaving.get().stopWait();
    callers.remove(leaving.get());
    if (callers.isEmpty()) {
      withdraw();
    }
  }

  private boolean somebodyWaits() {
    return callers.stream().anyMatch(caller -> caller.waits);
  }


  /**
   * Confirms the current grant if there is one, and otherwise requests the lease.
   */
  void begin(Optional<Grant> held) {
    if (held.isPresent()) {
      confirm(held.get());
    } else {
      ask();
    }
  }

  private void confirm(Grant held) {
    request =
        node.send(
            () -> node.store().rules().confirm(settings.name(), node.session(), held.token()),
            confirmed -> confirmed(held, confirmed),
            Duration.ofNanos(trustNanos),
            this::unanswered);
  }

  private void confirmed(Grant held, boolean confirmed) {
    hold.noticeDeadline();
    if (confirmed && (released || hold.has(held))) {
      succeed(held);
    } else if (released || !releases.isEmpty()) {
      fail(unavailable("released while the acquire was in progress"));
    } else {
      ask();
    }
  }

  private void ask() {
    phase = Phase.ASKED;
    triesLeft--;
    acquisitionId = node.nextAcquisitionId();
    Claim claim =
        new Claim(node.session(), settings.owner(), settings.ttl().toNanos(), acquisitionId);
    boolean queued = somebodyWaits();
    request =
        node.send(
            () -> node.store().rules().acquire(settings.name(), claim, queued, settings.reclaim()),
            this::answered,
            Duration.ofNanos(trustNanos),
            this::unanswered);
  }

  private void unanswered() {
    fail(indeterminate("timed out waiting for the store"));
  }

  private void answered(StoreReply reply) {
    if (reply instanceof StoreReply.Granted granted) {
      granted(granted.token());
    } else if (reply instanceof StoreReply.Queued) {
      queued();
    } else if (reply instanceof StoreReply.HeldByOther) {
      heldByOther();
    } else if (reply instanceof StoreReply.Refused refused) {
      fail(unavailable(refused.reason()));
    } else {
      throw new IllegalStateException("unknown reply: " + reply);
    }
  }

  private void granted(long token) {
    Grant granted = hold.granted(token, settings);
    if (granted == null) {
      fail(indeterminate("the grant arrived after its local deadline; releasing it"));
    } else {
      succeed(granted);
    }
  }

  private void queued() {
    phase = Phase.QUEUED;
    node.renewal().include(settings);
    if (releases.isEmpty()) {
      startWaits();
    } else {
      withdraw();
    }
  }

  private void heldByOther() {
    if (!releases.isEmpty() || (triesLeft <= 0 && !somebodyWaits())) {
      finish().refused();
      runFollowers();
    } else if (somebodyWaits()) {
      ask();
    } else {
      phase = Phase.PAUSING;
      pause = node.schedule(settings.acquireRetryDelay(), this::ask);
    }
  }


  private void startWaits() {
    List.copyOf(callers).forEach(Caller::startWait);
  }

  /**
   * Times out one caller. The last caller also leaves the queue.
   */
  private void endWait(Caller caller) {
    if (callers.size() == 1 && callers.contains(caller)) {
      withdraw();
    } else if (callers.remove(caller)) {
      node.later(() -> caller.answer.complete(false));
    }
  }

  /**
   * Handles a hand-over from the queue.
   * @return false if the grant is not for this operation
   */
  boolean hearGranted(long itsAcquisitionId, long token) {
    if (phase != Phase.QUEUED || acquisitionId != itsAcquisitionId) {
      return false;
    }
    granted(token);
    return true;
  }

  void hearSkipped(long itsAcquisitionId) {
    if (phase == Phase.QUEUED && acquisitionId == itsAcquisitionId) {
      fail(unavailable("removed from the queue because the session was not renewed in time"));
    }
  }

  /**
   * Fails a queued acquire once any grant would already be past its local deadline.
   */
  void noticeDeadline() {
    if (phase == Phase.QUEUED && node.renewal().isPastDeadline(trustNanos)) {
      fail(indeterminate("lost contact with the store while waiting in the queue"));
    }
  }

  Optional<LeaseSettings> settingsInForce() {
    return phase == Phase.QUEUED ? Optional.of(settings) : Optional.empty();
  }


  /**
   * Records that the grant being confirmed has been released.
   */
  void releasedMeanwhile() {
    released = true;
  }

  /**
   * Undoes the acquire: immediately if it is waiting, otherwise after the pending response.
   */
  void undo(CompletableFuture<Void> done) {
    releases.add(done);
    if (phase != Phase.ASKED) {
      withdraw();
    }
  }

  private void succeed(Grant granted) {
    Answers answers = finish();
    answers.granted(
        granted.recipients(), () -> node.store().run(() -> hold.giveBackIfAllHaveLeft(granted)));
    if (!answers.releases().isEmpty()) {
      hold.release(granted, answers.releases());
    }
    runFollowers();
  }

  private void runFollowers() {
    List<Runnable> calls = List.copyOf(followers);
    followers.clear();
    calls.forEach(Runnable::run);
  }

  /**
   * Withdraws the request, then completes the callers with false.
   */
  private void withdraw() {
    boolean queued = phase == Phase.QUEUED;
    Answers answers = finish();
    if (queued) {
      leaveQueue(answers);
    } else {
      answers.refused();
    }
    runFollowers();
  }

  private void leaveQueue(Answers answers) {
    Timer.Cancellable unusedWithdrawal =
        node.send(
            () -> {
              node.store().rules().leave(settings.name(), node.session(), acquisitionId);
              return true;
            },
            left -> answers.refused(),
            null,
            () -> answers.failed(closedMeanwhile()));
    if (!answers.areTold()) {
      // Only the callers time out. The request stays pending, so the queue entry does not leak.
      Timer.Cancellable unusedLimit =
          node.schedule(
              Duration.ofNanos(trustNanos),
              () -> answers.failed(indeterminate("timed out waiting for the store")));
    }
  }

  /**
   * Fails the callers. Any queue entry is removed once the store is reachable.
   */
  private void fail(LeaseException why) {
    boolean queued = phase == Phase.QUEUED;
    Answers answers = finish();
    answers.failed(why);
    if (queued) {
      leaveQueue(answers);
    }
    runFollowers();
  }

  /**
   * Called when the provider closes.
   */
  void close() {
    fail(closedMeanwhile());
  }

  private Answers finish() {
    phase = Phase.ENDED;
    request.cancel();
    pause.cancel();
    callers.forEach(Caller::stopWait);
    Answers answers =
        new Answers(node, callers.stream().map(caller -> caller.answer).toList(), releases);
    callers.clear();
    releases.clear();
    hold.attemptEnded(this);
    return answers;
  }

  private LeaseException indeterminate(String why) {
    return new LeaseIndeterminateException("lease " + settings.name() + ": " + why);
  }

  private LeaseException unavailable(String why) {
    return new LeaseUnavailableException("lease " + settings.name() + ": " + why);
  }

  private LeaseException closedMeanwhile() {
    return unavailable("the provider was closed before the operation completed");
  }

  private static long saturatedNanos(Duration duration) {
    long centuryNanos = Duration.ofDays(36_500).toNanos();
    return duration.compareTo(Duration.ofDays(36_500)) > 0 ? centuryNanos : duration.toNanos();
  }
}
