package io.leasehold.partition;

import io.leasehold.LeaseDeniedException;
import io.leasehold.LeaseException;
import io.leasehold.LeaseSettings;
import io.leasehold.internal.concurrent.RunningTask;
import io.leasehold.internal.partition.LeaseNames;
import io.leasehold.internal.partition.Registration;
import io.leasehold.internal.singleton.SingletonListener;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.Executor;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The leases with which a worker tells its group that it is registered, that all its tasks fail, or
 * that it is {@linkplain LeaseNames#present still alive}. Confined to the worker's event queue.
 */
final class Membership {

  private final LeaseSettings settings;
  private final Worker.Singletons singletons;
  private final WorkerLog log;
  private final Executor events;
  private final Runnable onChange;
  private final Runnable onLoss;
  private final Announcement worker;
  private final Announcement failure;
  private final Announcement presence;

  /**
   * @param settings the group's name, and the worker's id as the owner
   * @param onChange runs when the worker has registered, or one of the leases is released
   * @param onLoss runs when the registration is lost
   */
  Membership(
      LeaseSettings settings,
      Worker.Singletons singletons,
      WorkerLog log,
      Executor events,
      Runnable onChange,
      Runnable onLoss) {
    this.settings = settings;
    this.singletons = singletons;
    this.log = log;
    this.events = events;
    this.onChange = onChange;
    this.onLoss = onLoss;
    LeaseNames names = new LeaseNames(settings.name());
    this.worker = announcement(names.worker(settings.owner()), WorkerLease::new);
    this.failure = announcement(names.failing(settings.owner()), _ -> new LeaseFailures());
    this.presence = announcement(names.present(settings.owner()), _ -> new LeaseFailures());
  }

  private Announcement announcement(String name, Function<String, SingletonListener> listeners) {
    return new Announcement(
        value ->
            singletons.builder(settings.withName(name).withValue(value), listeners.apply(value)),
        () -> events.execute(onChange));
  }

  /**
   * Starts the acquires and releases that make this worker's leases match the arguments.
   *
   * @param newcomer a newer worker with the same owner, which is on {@link Probation} until this
   *     worker confirms that it is alive
   * @throws IllegalStateException if the provider is closed
   */
  void announce(Registration registration, boolean failing, Optional<String> newcomer) {
    worker.reconcile(registration.text());
    failure.reconcile(failing ? "" : null);
    presence.reconcile(newcomer.orElse(null));
  }

  void release() {
    worker.reconcile(null);
    failure.reconcile(null);
    presence.reconcile(null);
  }

  boolean isReleased() {
    return worker.isReleased() && failure.isReleased() && presence.isReleased();
  }

  /** Returns the token of the registration, unless it is lost or being released. */
  OptionalLong token() {
    return worker.token();
  }

  private class LeaseFailures implements SingletonListener {
    @Override
    public void cancelled(String why) {}

    @Override
    public void ended(boolean cancelled, @Nullable Throwable cause) {}

    @Override
    public void acquireFailed(Throwable cause) {
      log.acquireFailed(cause);
    }

    @Override
    public void releaseFailed(Throwable cause) {
      log.releaseFailed(cause);
    }
  }

  /**
   * Handles the events of this worker's registration lease. While that lease is not held, the other
   * workers assign no partitions to this one.
   */
  private final class WorkerLease extends LeaseFailures {
    private final String value;
    private boolean isFirstAttempt = true;

    WorkerLease(String value) {
      this.value = value;
    }

    @Override
    public void sharesGrant() {
      log.duplicateId(settings.owner());
    }

    @Override
    public void started(RunningTask context) {
      isFirstAttempt = false;
      events.execute(onChange);
    }

    @Override
    public void ended(boolean cancelled, @Nullable Throwable cause) {
      events.execute(() -> {
        // Report no loss if the worker released the lease itself, to leave or to change its
        // cap.
        if (worker.announces(value)) {
          log.unregistered();
          onLoss.run();
        }
      });
    }

    @Override
    public void acquireFailed(Throwable cause) {
      if (isFirstAttempt
          && cause instanceof LeaseException
          && !(cause instanceof LeaseDeniedException)) {
        log.joinDelayed(cause);
      } else {
        super.acquireFailed(cause);
      }
      isFirstAttempt = false;
    }
  }
}
