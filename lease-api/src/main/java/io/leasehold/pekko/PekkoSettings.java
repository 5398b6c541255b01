package io.leasehold.pekko;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import io.leasehold.InvalidLeaseArgumentException;
import io.leasehold.LeaseSettings;
import io.leasehold.internal.text.DurationText;
import java.time.Duration;
import org.apache.pekko.coordination.lease.TimeoutSettings;

/**
 * Pekko's lease settings, converted and validated. Immutable.
 *
 * @param lease the settings of the underlying handle
 * @param acquireWait how long an acquire waits in the queue
 * @param operationTimeout the timeout of an acquire or release, including that wait
 */
record PekkoSettings(LeaseSettings lease, Duration acquireWait, Duration operationTimeout) {

  private static final String PATH = "leasehold.pekko";

  /**
   * @param system the actor system's configuration, which supplies defaults
   * @throws IllegalArgumentException if a value is outside its limits; values are never truncated
   */
  static PekkoSettings of(
      org.apache.pekko.coordination.lease.LeaseSettings settings, Config system) {
    Config config = settings.leaseConfig().withFallback(system.getConfig(PATH));
    TimeoutSettings timeouts = settings.timeoutSettings();
    return new PekkoSettings(
        lease(settings, config.getBoolean("reclaim")),
        acquireWait(config, timeouts.getOperationTimeout()),
        timeouts.getOperationTimeout());
  }

  private static LeaseSettings lease(
      org.apache.pekko.coordination.lease.LeaseSettings settings, boolean reclaim) {
    TimeoutSettings timeouts = settings.timeoutSettings();
    try {
      return LeaseSettings.of(
              settings.leaseName(), settings.ownerName(), timeouts.getHeartbeatTimeout())
          .withRenewalInterval(timeouts.getHeartbeatInterval())
          .withReclaim(reclaim);
    } catch (InvalidLeaseArgumentException refused) {
      String key =
          switch (refused.field()) {
            case "ttl" -> ", heartbeat-timeout";
            case "renewalInterval" -> ", heartbeat-interval";
            default -> "";
          };
      throw new IllegalArgumentException(
          "lease '%s' of '%s'%s: %s"
              .formatted(settings.leaseName(), settings.ownerName(), key, refused.getMessage()),
          refused);
    }
  }

  private static Duration acquireWait(Config config, Duration operationTimeout) {
    Duration wait = duration(config, "acquire-wait");
    if (wait.isNegative() || wait.compareTo(operationTimeout) >= 0) {
      throw new IllegalArgumentException(
          "acquire-wait must be at least 0 and less than the lease-operation-timeout of %s: %s"
              .formatted(DurationText.of(operationTimeout), DurationText.of(wait)));
    }
    return wait;
  }

  /** Accepts HOCON's notation and that of {@link DurationText#parse}. */
  private static Duration duration(Config config, String key) {
    try {
      return config.getDuration(key);
    } catch (ConfigException.BadValue notHocon) {
      try {
        return DurationText.parse(config.getString(key));
      } catch (IllegalArgumentException invalid) {
        throw new IllegalArgumentException(key + " " + invalid.getMessage(), invalid);
      }
    }
  }
}
