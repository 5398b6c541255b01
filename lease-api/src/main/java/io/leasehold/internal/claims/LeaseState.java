package io.leasehold.internal.claims;

import io.leasehold.Checkpoint;
import io.leasehold.LeaseLost;
import io.leasehold.LeaseSettings;
import io.leasehold.LeaseUnavailableException;
import io.leasehold.Subscription;
import io.leasehold.internal.provider.GrantFuture;
import io.leasehold.internal.provider.LossMessages;
import io.leasehold.internal.provider.Registration;
import io.leasehold.internal.provider.SharedHold;
import io.leasehold.time.Timer;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The client's state for one lease name and owner: the current grant, and pending acquires and
 * releases in call order. The {@link SharedHold} methods are thread-safe; the others require the
 * client's lock.
 */
final class LeaseState extends SharedHold {

  private final LeaseClient client;
  private final String name;
  private final String owner;
  private final List<Registration> handlers = new ArrayList<>();

  /** The first operation is in progress. */
  private final Deque<Operation> operations = new ArrayDeque<>();

  private volatile @Nullable Grant grant;
  private volatile boolean releasesOnClose;

  LeaseState(LeaseClient client, String name, String owner) {
    this.client = client;
    this.name = name;
    this.owner = owner;
  }

  @Override
  protected Object client() {
    return client;
  }

  @Override
  protected boolean matches(LeaseSettings settings) {
    return name.equals(settings.name()) && owner.equals(settings.owner());
  }

  @Override
  public boolean isAlive() {
    Grant seen = grant;
    return seen != null && seen.isValid();
  }

  @Override
  public Duration remaining() {
    Grant seen = grant;
    return seen != null && seen.isValid()
        ? Duration.ofNanos(Math.max(0, seen.remainingNanos()))
        : Duration.ZERO;
  }

  @Override
  public OptionalLong token() {
    Grant seen = grant;
    return seen != null && seen.isValid() ? OptionalLong.of(seen.token()) : OptionalLong.empty();
  }

  @Override
  public CompletableFuture<Boolean> acquire(LeaseSettings settings, Duration maxWait) {
    GrantFuture<Boolean> result = new GrantFuture<>();
    result.whenEnded(() -> client.run(() -> forget(result)));
    client.run(() -> acquire(settings, maxWait, result));
    return result;
  }

  @Override
  public CompletableFuture<Void> release() {
    CompletableFuture<Void> released = new CompletableFuture<>();
    client.run(() -> release(released));
    return released;
  }

  @Override
  public Subscription onLost(Consumer<LeaseLost> handler) {
    Registration registration =
        new Registration(handler, client::later, closed -> client.run(() -> forget(closed)));
    client.run(() -> {
      handlers.add(registration);
      updateUse();
    });
    return registration;
  }

  @Override
  public Checkpoint checkpoint(long fencingToken) {
    throw new UnsupportedOperationException(
        "%s stores no checkpoint for lease %s; keep the position in your database, or use RaftLeases or RemoteLeases"
            .formatted(client.store().backend(), name));
  }

  @Override
  public void setReleasesOnClose(boolean releases) {
    releasesOnClose = releases;
  }

  private void acquire(
      LeaseSettings settings, Duration maxWait, CompletableFuture<Boolean> result) {
    Optional<LeaseUnavailableException> refusal = client.refusal();
    if (refusal.isPresent()) {
      client.later(() -> result.completeExceptionally(refusal.get()));
      return;
    }
    checkDeadline();
    if (operations.peekLast() instanceof AcquireOperation inProgress) {
      inProgress.join(result, maxWait);
    } else {
      AcquireOperation started = new AcquireOperation(client, this, settings);
      started.join(result, maxWait);
      add(started);
    }
  }

  /** Removes a caller that completed its own stage, by cancellation or timeout. */
  private void forget(CompletableFuture<Boolean> result) {
    acquisitions().forEach(acquisition -> acquisition.forget(result));
  }

  private void forget(Registration registration) {
    handlers.remove(registration);
    updateUse();
  }

  private List<AcquireOperation> acquisitions() {
    return operations.stream()
        .filter(AcquireOperation.class::isInstance)
        .map(AcquireOperation.class::cast)
        .toList();
  }

  @Nullable Grant grant() {
    return grant;
  }

  /** Installs a grant and starts renewing it. */
  void granted(Grant granted) {
    grant = granted;
    granted.begin();
    updateUse();
  }

  /** Releases a grant whose callers all cancelled, unless a pending acquire may still use it. */
  void releaseIfAbandoned() {
    Grant held = grant;
    if (held != null && held.recipients().haveLeft() && acquisitions().isEmpty()) {
      end(held);
      giveBack(held.settings(), held.claim());
    }
  }

  /** Releases a claim that is no longer valid locally. Later acquires wait for the release. */
  void giveBack(LeaseSettings settings, Claim claim) {
    ReleaseOperation cleanup = new ReleaseOperation(client, this, name);
    cleanup.giveBack(settings, claim);
    add(cleanup);
  }

  private void release(CompletableFuture<Void> released) {
    checkDeadline();
    Grant held = grant;
    if (operations.peekLast() instanceof ReleaseOperation inProgress && inProgress.isAwaited()) {
      inProgress.join(released);
      return;
    }
    if (held == null && operations.stream().noneMatch(Operation::isAwaited)) {
      client.later(() -> released.complete(null));
      return;
    }
    ReleaseOperation started = new ReleaseOperation(client, this, name);
    started.join(released);
    if (held != null) {
      end(held);
      started.giveBack(held.settings(), held.claim());
    }
    List<AcquireOperation> undone = acquisitions();
    add(started);
    undone.forEach(acquisition -> acquisition.undo(started));
  }

  @SuppressWarnings("ReferenceEquality") // Identity is intended.
  private void add(Operation operation) {
    operations.add(operation);
    updateUse();
    if (operations.peek() == operation) {
      operation.begin();
    }
  }

  /** Removes the finished operation and starts the next. */
  @SuppressWarnings("ReferenceEquality") // Identity is intended.
  void ended(Operation operation) {
    if (operations.peek() != operation) {
      throw new IllegalStateException("an operation ended that was not in progress");
    }
    operations.remove();
    updateUse();
    Operation next = operations.peek();
    if (next != null) {
      next.begin();
    }
    releaseIfAbandoned();
  }

  private void checkDeadline() {
    Grant held = grant;
    if (held != null) {
      held.checkDeadline();
    }
  }

  /** Ends a grant as lost, if it is still the current one. */
  void lose(Grant lost, LeaseLost.Reason reason, String message) {
    if (grant != lost) {
      return;
    }
    end(lost);
    reportLoss(lost, reason, message);
    giveBack(lost.settings(), lost.claim());
  }

  private void reportLoss(Grant lost, LeaseLost.Reason reason, String message) {
    LeaseLost loss = new LeaseLost(name, owner, lost.token(), reason, message);
    List.copyOf(handlers).forEach(handler -> handler.tell(loss));
  }

  private void end(Grant held) {
    held.end();
    grant = null;
    updateUse();
  }

  /** Ends all operations and the grant, which is released only if it cannot be in use. */
  void close(boolean workStopped) {
    checkDeadline();
    // Close in reverse order, so that ending one operation does not start the next.
    List<Operation> backwards = new ArrayList<>();
    operations.descendingIterator().forEachRemaining(backwards::add);
    backwards.forEach(Operation::close);
    Grant held = grant;
    if (held != null) {
      end(held);
      if (releasesOnClose && workStopped) {
        releaseOnClose(held);
      } else {
        reportLoss(held, LeaseLost.Reason.CLOSED, LossMessages.LEFT_TO_EXPIRE);
      }
    }
  }

  /** Reports a loss if the release fails, or is still unconfirmed at the grant's deadline. */
  private void releaseOnClose(Grant held) {
    AtomicBoolean settled = new AtomicBoolean();
    Consumer<Optional<String>> settle =
        fault -> {
          if (!settled.getAndSet(true) && fault.isPresent()) {
            reportLoss(
                held,
                LeaseLost.Reason.CLOSED,
                "the provider was closed and could not release it: " + fault.get());
          }
        };
    Timer.Cancellable deadline =
        client.scheduleAt(
            held.deadlineNanos(),
            () ->
                settle.accept(Optional.of("the store did not respond before the local deadline")));
    BackgroundRelease.begin(
        client, held.settings(), held.claim(), settle.andThen(_ -> deadline.cancel()));
  }

  private void updateUse() {
    client.states().setInUse(this, grant != null || !operations.isEmpty() || !handlers.isEmpty());
  }
}
