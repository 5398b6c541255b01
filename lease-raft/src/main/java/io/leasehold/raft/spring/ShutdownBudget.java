package io.leasehold.raft.spring;

import io.leasehold.internal.concurrent.StopWait;
import io.leasehold.internal.singleton.ShutdownGrace;
import io.leasehold.internal.text.DurationText;
import io.leasehold.store.logging.QueuedLogger;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.core.env.Environment;

/**
 * Fits the tasks' graces into Spring's timeout for a shutdown phase, so that no other bean stops
 * under a task that is still in its grace.
 */
record ShutdownBudget(Duration timeout) {

  static final String PROPERTY = "spring.lifecycle.timeout-per-shutdown-phase";

  private static final QueuedLogger LOG = QueuedLogger.of(ShutdownBudget.class);
  private static final Duration BOOT_DEFAULT = Duration.ofSeconds(30);

  static ShutdownBudget of(Environment environment) {
    return new ShutdownBudget(
        Binder.get(environment).bind(PROPERTY, Duration.class).orElseGet(() -> BOOT_DEFAULT));
  }

  private Duration graceMax() {
    return StopWait.within(timeout).grace();
  }

  void warnIfTooShort(String bean, Duration grace) {
    if (grace.compareTo(graceMax()) > 0) {
      LOG.warn(
          "Bean {} gets only {} of its shutdownGrace of {}, because {} is {}; raise that property to {}s",
          bean,
          DurationText.of(graceMax()),
          DurationText.of(grace),
          PROPERTY,
          DurationText.of(timeout),
          StopWait.timeoutFor(grace).plusMillis(999).toSeconds());
    }
  }

  /** Waits for stopping work, and ends the graces in time. Returns whether the work has stopped. */
  boolean awaitStop(CompletableFuture<?> stopped, List<ShutdownGrace> graces) {
    String reason =
        "%s ended its shutdownGrace after %s".formatted(PROPERTY, DurationText.of(graceMax()));
    return StopWait.within(timeout)
        .await(stopped, _ -> true, () -> graces.forEach(it -> it.end(reason)));
  }
}
