package io.leasehold.store.tls;

import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.stream.Stream;

/** Turns reloads that keep failing into a health warning. Thread-safe. */
public final class ReloadFailure {

  /** Allows for a renewal that replaces the key and the certificate one after the other. */
  private static final Duration GRACE = Duration.ofSeconds(30);

  private final String protocol;
  private final DailyWarning log = new DailyWarning();
  private Optional<Instant> failingSince = Optional.empty();
  private volatile Optional<String> warning = Optional.empty();

  /**
   * @param protocol names the files in the warning
   */
  public ReloadFailure(String protocol) {
    this.protocol = protocol;
  }

  /**
   * Records the outcome of a reload; an empty failure is a success.
   *
   * @return the failure, if it is to be logged now
   */
  public synchronized Optional<String> record(Optional<String> failure, Instant now) {
    Instant since = failingSince.filter(now::isAfter).orElse(now);
    failingSince = failure.map(_ -> since);
    warning = now.isBefore(since.plus(GRACE)) ? Optional.empty() : failure.map(this::describe);
    return log.due(failure, now);
  }

  private String describe(String cause) {
    return "the %s files cannot be reloaded, so the previous ones stay in use and a restart may fail: %s"
        .formatted(protocol, cause);
  }

  /** Returns this warning together with the one about expiry, so that neither hides the other. */
  public Optional<String> warningWith(Optional<String> expiry) {
    return Stream.concat(warning.stream(), expiry.stream())
        .reduce((first, second) -> first + "; " + second);
  }
}
