package io.leasehold.shedlock;

import static java.util.Objects.requireNonNullElse;

import java.util.Optional;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import net.javacrumbs.shedlock.core.AbstractSimpleLock;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.core.SimpleLock;
import net.javacrumbs.shedlock.support.LockException;

/** ShedLock's blocking view of a {@link LockSchedule}, valid until it is unlocked or extended. */
final class HeldLock extends AbstractSimpleLock {

  private final LockSchedule schedule;

  HeldLock(LockConfiguration configuration, LockSchedule schedule) {
    super(configuration);
    this.schedule = schedule;
  }

  @Override
  protected void doUnlock() {
    await(schedule.unlock());
  }

  @Override
  protected Optional<SimpleLock> doExtend(LockConfiguration extended) {
    return await(schedule.extend(extended))
        ? Optional.of(new HeldLock(extended, schedule))
        : Optional.empty();
  }

  /** Waits for the store's response, and converts a failure to ShedLock's exception. */
  static <T> T await(CompletionStage<T> stage) {
    try {
      return stage.toCompletableFuture().join();
    } catch (CompletionException failed) {
      Throwable cause = requireNonNullElse(failed.getCause(), failed);
      // ShedLock 5 and 6 have no constructor that takes only a cause.
      throw new LockException(cause.toString(), cause);
    }
  }
}
