package io.leasehold.raft.internal.config;

import static io.leasehold.store.config.SettingChecks.require;
import static io.leasehold.store.config.SettingChecks.requireWithin;

import io.leasehold.internal.text.Quoted;
import io.leasehold.raft.internal.session.ClientSettings;
import java.time.Duration;

/** The defaults and limits of the settings that members and remote clients share. */
public final class ClientLimits {

  public static final ClientSettings DEFAULTS =
      new ClientSettings(
          0.2, Duration.ofSeconds(5), Duration.ofSeconds(30), Duration.ofSeconds(2), 100_000);

  private ClientLimits() {}

  public static ClientSettings checked(
      double margin,
      Duration requestTimeout,
      Duration sessionTtl,
      Duration closeTimeout,
      int callsMax,
      int ticksMax) {
    if (!(margin >= 0.01 && margin <= 0.9)) {
      throw new IllegalArgumentException("margin must be from 0.01 to 0.9: " + margin);
    }
    if (callsMax < 1) {
      throw new IllegalArgumentException("callsMax must be at least 1: " + callsMax);
    }
    if (ticksMax < 1) {
      throw new IllegalArgumentException("ticksMax must be at least 1: " + ticksMax);
    }
    requireWithin("requestTimeout", requestTimeout, Duration.ofMillis(50), Duration.ofHours(1));
    requireWithin("sessionTtl", sessionTtl, Duration.ofSeconds(1), Duration.ofHours(1));
    requireWithin("closeTimeout", closeTimeout, Duration.ZERO, Duration.ofMinutes(1));
    return new ClientSettings(
        margin,
        requestTimeout,
        sessionTtl,
        closeTimeout,
        callsMax,
        ticksMax,
        ClientSettings.BATCH_SIZE);
  }

  public static String checkName(String field, String value) {
    require(field, value);
    if (!value.matches("[A-Za-z0-9._-]{1,128}")) {
      throw new IllegalArgumentException(
          field
              + " must be 1 to 128 letters, digits, dots, underscores or hyphens: "
              + Quoted.line(value));
    }
    return value;
  }
}
