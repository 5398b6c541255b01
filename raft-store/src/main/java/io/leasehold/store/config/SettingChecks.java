package io.leasehold.store.config;

import io.leasehold.internal.text.DurationText;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/** Checks that throw an {@link IllegalArgumentException} with the name of an invalid setting. */
public final class SettingChecks {

  private SettingChecks() {}

  public static void require(String name, @Nullable Object value) {
    if (value == null) {
      throw new IllegalArgumentException(name + " must not be null");
    }
  }

  public static void requireWithin(String name, Duration value, Duration least, Duration most) {
    require(name, value);
    if (value.compareTo(least) < 0 || value.compareTo(most) > 0) {
      throw new IllegalArgumentException(
          "%s must be from %s to %s: %s"
              .formatted(
                  name, DurationText.of(least), DurationText.of(most), DurationText.of(value)));
    }
  }
}
