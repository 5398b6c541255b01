package io.leasehold.raft.internal.runtime;

import io.leasehold.Subscription;
import io.leasehold.time.ExecutorTimer;
import io.leasehold.time.Timer;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * One timer thread and one suspend detector for any number of providers, while at least one is
 * open. With a thread each, a failover's timeouts would starve the event loops that remote clients
 * share, and they would take healthy members for dead. Thread-safe.
 */
public final class SharedTimer {

  private final Supplier<Running> start;
  private final Set<Share> shares = ConcurrentHashMap.newKeySet();
  private final BiFunction<Timer, Consumer<String>, Optional<Subscription>> detectSuspends;
  private @Nullable Running running;
  private Optional<Subscription> detector = Optional.empty();

  /** A timer and the action that ends its thread. */
  record Running(Timer timer, Runnable stop) {

    static Running onThread(String name) {
      ExecutorTimer timer = new ExecutorTimer(name);
      return new Running(timer, timer::close);
    }
  }

  /**
   * @param detectSuspends starts a detector on a timer, unless none is needed
   */
  SharedTimer(
      Supplier<Running> start,
      BiFunction<Timer, Consumer<String>, Optional<Subscription>> detectSuspends) {
    this.start = start;
    this.detectSuspends = detectSuspends;
  }

  synchronized Share open(Consumer<Throwable> onFatalError) {
    if (running == null) {
      running = start.get();
      detector =
          detectSuspends.apply(
              running.timer(), why -> shares.forEach(each -> each.onSuspend.accept(why)));
    }
    Share share = new Share(running.timer(), onFatalError);
    shares.add(share);
    return share;
  }

  private synchronized void release(Share share) {
    Running last = running;
    if (shares.remove(share) && shares.isEmpty() && last != null) {
      running = null;
      detector.ifPresent(Subscription::close);
      detector = Optional.empty();
      // Stop the timer from a task, which runs after those that are already due.
      var _ = last.timer().schedule(Duration.ZERO, last.stop());
    }
  }

  /** One client's timer. Closing it drops that client's tasks. */
  public final class Share implements Timer, AutoCloseable {

    private final Timer timer;
    private final Consumer<Throwable> onFatalError;
    private volatile Consumer<String> onSuspend = _ -> {};
    private volatile boolean closed;

    private Share(Timer timer, Consumer<Throwable> onFatalError) {
      this.timer = timer;
      this.onFatalError = onFatalError;
    }

    /** Sets the handler for machine suspends, which runs on the timer thread. */
    public void onSuspend(Consumer<String> handler) {
      onSuspend = handler;
    }

    @Override
    public Cancellable schedule(Duration delay, Runnable task) {
      return closed ? () -> {} : timer.schedule(delay, () -> runUnlessClosed(task));
    }

    private void runUnlessClosed(Runnable task) {
      try {
        if (!closed) {
          task.run();
        }
      } catch (Error e) {
        onFatalError.accept(e);
        throw e;
      }
    }

    @Override
    public void close() {
      closed = true;
      release(this);
    }
  }
}
