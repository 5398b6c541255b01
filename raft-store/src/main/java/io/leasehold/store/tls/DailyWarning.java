package io.leasehold.store.tls;

import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/** Lets a lasting warning be logged when it appears or changes, and then daily. Thread-safe. */
public final class DailyWarning {

  static final Duration INTERVAL = Duration.ofDays(1);

  private Optional<String> logged = Optional.empty();
  private Instant loggedAt = Instant.MIN;

  /** Returns the current warning if it is to be logged now. */
  public synchronized Optional<String> due(Optional<String> warning, Instant now) {
    if (warning.equals(logged) && now.isBefore(loggedAt.plus(INTERVAL))) {
      return Optional.empty();
    }
    logged = warning;
    loggedAt = now;
    return warning;
  }
}
