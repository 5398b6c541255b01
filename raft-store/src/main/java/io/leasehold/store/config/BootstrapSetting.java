package io.leasehold.store.config;

import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/**
 * When a node with an empty data directory may form a new cluster. Members that have all lost their
 * disks look like a new cluster, so beyond loopback no value gives a lasting permission.
 */
@NullMarked
public sealed interface BootstrapSetting {

  /**
   * Returns why a node may not form a cluster at the given time; empty if it may.
   *
   * @param onLoopback whether every member's host is written as a loopback host
   */
  Optional<String> refusal(boolean onLoopback, Instant now);

  /** Returns the date to advise. It is the same on all hosts, and holds for at least 12 hours. */
  static LocalDate today(Instant now) {
    return LocalDate.ofInstant(now, ZoneOffset.UTC);
  }

  /** {@code true}, the default, permits only a cluster on loopback; {@code false} permits none. */
  record Flag(boolean on) implements BootstrapSetting {

    @Override
    public Optional<String> refusal(boolean onLoopback, Instant now) {
      if (!on) {
        return Optional.of("bootstrap is off");
      }
      return onLoopback ? Optional.empty() : Optional.of("bootstrap needs a date beyond loopback");
    }
  }

  /** Permits a cluster until a day has ended in every time zone. */
  record Until(LocalDate lastDay) implements BootstrapSetting {

    private static final ZoneOffset LAST_ZONE = ZoneOffset.ofHours(-12);

    /** Leaves time for a planned deployment. A distant date would be a lasting permission. */
    private static final int DAYS_AHEAD_MAX = 7;

    @Override
    public Optional<String> refusal(boolean onLoopback, Instant now) {
      if (lastDay.isBefore(LocalDate.ofInstant(now, LAST_ZONE))) {
        return Optional.of("the bootstrap date %s has passed".formatted(lastDay));
      }
      return lastDay.isAfter(today(now).plusDays(DAYS_AHEAD_MAX))
          ? Optional.of(
              "the bootstrap date %s is more than %s days ahead".formatted(lastDay, DAYS_AHEAD_MAX))
          : Optional.empty();
    }
  }
}
