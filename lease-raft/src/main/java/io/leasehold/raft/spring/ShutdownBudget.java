package io.leasehold.raft.spring;

import io.leasehold.internal.concurrent.Futures;
import io.leasehold.internal.singleton.ShutdownGrace;
import io.leasehold.internal.text.DurationText;
import io.leasehold.store.logging.QueuedLogger;
import java.time.Duration;
import java.util.Collections;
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
  private static final Duration RESERVE_MAX = Duration.ofSeconds(5);

  static ShutdownBudget of(Environment environment) {
    return new ShutdownBudget(
        Binder.get(environment).bind(PROPERTY, Duration.class).orElseGet(() -> BOOT_DEFAULT));
  }

  /** Returns the end of the timeout, in which a cancelled run stops and its lease is released. */
  private Duration reserve() {
    return Collections.min(List.of(RESERVE_MAX, timeout.dividedBy(2)));
  }

  private Duration graceMax() {
    return timeout.minus(reserve());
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
          grace.plus(RESERVE_MAX).plusMillis(999).toSeconds());
    }
  }

  /** Waits for stopping work, and ends the graces in time. Returns whether the work has stopped. */
  boolean awaitStop(CompletableFuture<?> stopped, List<ShutdownGrace> graces) {
    if (Futures.awaitUninterruptibly(stopped, graceMax())) {
      return true;
    }
    String reason =
        "%s ended its shutdownGrace after %s".formatted(PROPERTY, DurationText.of(graceMax()));
    graces.forEach(grace -> grace.end(reason));
    return Futures.awaitUninterruptibly(stopped, reserve());
  }
}
