package io.leasehold.holder;

import io.leasehold.LeaseLost;
import io.leasehold.LeaseSettings;
import io.leasehold.LeaseUnavailableException;
import io.leasehold.Subscription;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The client's state for one lease name and owner: the current grant, and pending acquires and releases in call order. The {@link SharedHold} methods are thread-safe; the others require the client's lock.
 */
final class Hold implements SharedHold {

  private final Node node;
  private final String name;
  private final String owner;
  private final List<Registration> handlers = new ArrayList<>();

  /**
   * The first operation is in progress.
   */
  private final Deque<Step> steps = new ArrayDeque<>();

  private volatile @Nullable Tenure tenure;
  private volatile boolean expiresOnClose;

  Hold(Node node, String name, String owner) {
    this.node = node;
    this.name = name;
    this.owner = owner;
  }


  @Override
  public boolean isAlive() {
    Tenure seen = tenure;
    return seen != null && seen.isTrusted();
  }

  @Override
  public Duration remaining() {
    Tenure seen = tenure;
    return seen != null && seen.isTrusted()
        ? Duration.ofNanos(Math.max(0, seen.remainingNanos()))
        : Duration.ZERO;
  }

  @Override
  public OptionalLong token() {
    Tenure seen = tenure;
    return seen != null && seen.isTrusted() ? OptionalLong.of(seen.token()) : OptionalLong.empty();
  }

  @Override
  public CompletableFuture<Boolean> acquire(LeaseSettings settings, Duration maxWait) {
    CompletableFuture<Boolean> answer = new CompletableFuture<>();
    CompletableFuture<Boolean> unusedDependent =
        answer.whenComplete((held, failure) -> node.run(() -> forget(answer)));
    node.run(() -> acquire(settings, maxWait, answer));
    return answer;
  }

  @Override
  public CompletableFuture<Void> release() {
    CompletableFuture<Void> released = new CompletableFuture<>();
    node.run(() -> release(released));
    return released;
  }

  @Override
  public Subscription onLost(Consumer<LeaseLost> handler) {
    Registration registration =
        new Registration(handler, node::later, closed -> node.run(() -> forget(closed)));
    node.run(
        () -> {
          handlers.add(registration);
          updateUse();
        });
    return registration;
  }

  @Override
  public void expireOnClose() {
    expiresOnClose = true;
  }


  private void acquire(
      LeaseSettings settings, Duration maxWait, CompletableFuture<Boolean> answer) {
    Optional<LeaseUnavailableException> refusal = node.refusal();
    if (refusal.isPresent()) {
      node.later(() -> answer.completeExceptionally(refusal.get()));
      return;
    }
    noticeDeadline();
    if (steps.peekLast() instanceof Acquisition underWay) {
      underWay.join(answer, maxWait);
    } else {
      Acquisition started = new Acquisition(node, this, settings);
      started.join(answer, maxWait);
      add(started);
    }
  }

  /**
   * Removes a caller that completed its own stage, by cancellation or timeout.
   */
  private void forget(CompletableFuture<Boolean> answer) {
    acquisitions().forEach(acquisition -> acquisition.forget(answer));
  }

  private void forget(Registration registration) {
    handlers.remove(registration);
    updateUse();
  }

  private List<Acquisition> acquisitions() {
    return steps.stream()
        .filter(Acquisition.class::isInstance)
        .map(Acquisition.class::cast)
        .toList();
  }

  @Nullable Tenure tenure() {
    return tenure;
  }

  /**
   * Installs a grant and starts renewing it.
   */
  void granted(Tenure granted) {
    tenure = granted;
    granted.begin();
    updateUse();
  }

  /**
   * Releases a grant whose callers all cancelled, unless a pending acquire may still use it.
   */
  void giveBackIfAllHaveLeft() {
    Tenure held = tenure;
    if (held != null && held.recipients().haveLeft() && acquisitions().isEmpty()) {
      end(held);
      giveBack(held.settings(), held.claim());
    }
  }

  /**
   * Releases a claim that is no longer valid locally. Later acquires wait for the release.
   */
  void giveBack(LeaseSettings settings, Claim claim) {
    Release unasked = new Release(node, this, name);
    unasked.giveBack(settings, claim);
    add(unasked);
  }


  private void release(CompletableFuture<Void> released) {
    noticeDeadline();
    Tenure held = tenure;
    if (steps.peekLast() instanceof Release underWay && underWay.isAwaited()) {
      underWay.join(released);
      return;
    }
    if (held == null && steps.stream().noneMatch(Step::isAwaited)) {
      node.later(() -> released.complete(null));
      return;
    }
    Release started = new Release(node, this, name);
    started.join(released);
    if (held != null) {
      end(held);
      started.giveBack(held.settings(), held.claim());
    }
    List<Acquisition> undone = acquisitions();
    add(started);
    undone.forEach(acquisition -> acquisition.undo(started));
  }


  private void add(Step step) {
    steps.add(step);
    updateUse();
    if (steps.peek() == step) {
      step.begin();
    }
  }

  /**
   * Removes the finished operation and starts the next.
   */
  void ended(Step step) {
    if (steps.peek() != step) {
      throw new IllegalStateException("an operation ended that was not in progress");
    }
    steps.remove();
    updateUse();
    Step next = steps.peek();
    if (next != null) {
      next.begin();
    }
    giveBackIfAllHaveLeft();
  }


  private void noticeDeadline() {
    Tenure held = tenure;
    if (held != null) {
      held.noticeDeadline();
    }
  }

  /**
   * Ends a grant as lost, if it is still the current one.
   */
  void lose(Tenure lost, LeaseLost.Reason reason, String message) {
    if (tenure != lost) {
      return;
    }
    end(lost);
    tell(lost, reason, message);
    giveBack(lost.settings(), lost.claim());
  }

  private void tell(Tenure lost, LeaseLost.Reason reason, String message) {
    LeaseLost loss = new LeaseLost(name, owner, lost.token(), reason, message);
    List.copyOf(handlers).forEach(handler -> handler.tell(loss));
  }

  private void end(Tenure held) {
    held.end();
    tenure = null;
    updateUse();
  }


  /** Ends all operations and releases the grant, unless it may still be in use. */
  void close(boolean workStopped) {
    noticeDeadline();
    // Close in reverse order, so that ending one operation does not start the next.
    List<Step> backwards = new ArrayList<>();
    steps.descendingIterator().forEachRemaining(backwards::add);
    backwards.forEach(Step::close);
    Tenure held = tenure;
    if (held != null) {
      end(held);
      if (expiresOnClose || !workStopped) {
        tell(
            held,
            LeaseLost.Reason.CLOSED,
            "the provider was closed while the lease was in use; it is left to expire");
        return;
      }
      GiveBack.begin(
          node,
          held.settings(),
          held.claim(),
          fault ->
              fault.ifPresent(
                  why ->
                      tell(
                          held,
                          LeaseLost.Reason.CLOSED,
                          "the provider was closed and could not release it: " + why)));
    }
  }

  private void updateUse() {
    node.holds().setInUse(this, tenure != null || !steps.isEmpty() || !handlers.isEmpty());
  }
}
