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
import org.jspecify.annotations.Nullable;

/**
 * Runs one suspend detector for any number of clients, while there is at least one. A thousand
 * clients that each poll would keep a core busy. Thread-safe.
 */
final class SharedSuspendDetector {

  private final BiFunction<Timer, Consumer<String>, Optional<Subscription>> start;
  private final Set<Listener> listeners = ConcurrentHashMap.newKeySet();
  private @Nullable Running running;

  private record Running(ExecutorTimer timer, Subscription detector) {}

  /**
   * @param start starts a detector on a timer, unless none is needed
   */
  SharedSuspendDetector(BiFunction<Timer, Consumer<String>, Optional<Subscription>> start) {
    this.start = start;
  }

  synchronized Optional<Subscription> subscribe(Consumer<String> onSuspend) {
    if (running == null) {
      ExecutorTimer timer = new ExecutorTimer("lease-suspend-detector");
      Optional<Subscription> detector =
          start.apply(timer, why -> listeners.forEach(each -> each.onSuspend.accept(why)));
      if (detector.isEmpty()) {
        timer.close();
        return Optional.empty();
      }
      running = new Running(timer, detector.get());
    }
    Listener listener = new Listener(onSuspend);
    listeners.add(listener);
    return Optional.of(listener);
  }

  private synchronized void unsubscribe(Listener listener) {
    Running last = running;
    if (listeners.remove(listener) && listeners.isEmpty() && last != null) {
      running = null;
      last.detector.close();
      // Queued behind the task that closes the detector's file.
      var unused = last.timer.schedule(Duration.ZERO, last.timer::close);
    }
  }

  private final class Listener implements Subscription {
    private final Consumer<String> onSuspend;

    Listener(Consumer<String> onSuspend) {
      this.onSuspend = onSuspend;
    }

    @Override
    public void close() {
      unsubscribe(this);
    }
  }
}
