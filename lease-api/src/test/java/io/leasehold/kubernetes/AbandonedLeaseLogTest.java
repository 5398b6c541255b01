package io.leasehold.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.coordination.v1.LeaseBuilder;
import io.leasehold.internal.text.DurationFormat;
import io.leasehold.servers.Warnings;
import io.leasehold.time.VirtualTime;
import java.time.Duration;
import java.time.ZonedDateTime;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** Which refusals cause a warning, and how often. */
final class AbandonedLeaseLogTest {

  private static final String NAME = "abandoned-scanner";
  private static final ZonedDateTime NOW = ZonedDateTime.parse("2026-06-01T12:00:00Z");

  private final VirtualTime time = new VirtualTime();
  private final AbandonedLeaseLog log = new AbandonedLeaseLog(time, NOW::toInstant);
  @AutoClose private final Warnings warnings = Warnings.about(NAME);

  @Test
  void renewalThatIsRecentOrInTheFutureOrUnknownCausesNoWarning() {
    refuse(NOW, 10);
    refuse(NOW.minusSeconds(70), 10);
    refuse(NOW.plusDays(1), 10);
    refuse(null, 10);
    refuse(NOW.minusDays(1), null);

    assertThat(warnings.messages()).isEmpty();
  }

  @Test
  void renewalAMinuteOlderThanItsTtlCausesOneWarningAMinute() {
    refuse(NOW.minusSeconds(71), 10);
    time.advance(Duration.ofSeconds(59));
    refuse(NOW.minusSeconds(71), 10);
    assertThat(warnings.onlyMessage())
        .contains(
            "is " + DurationFormat.rounded(Duration.ofSeconds(71)) + " old", "TTL of 10s", "pod-7")
        .doesNotContain("\n");

    time.advance(Duration.ofSeconds(1));
    refuse(NOW.minusSeconds(71), 10);

    assertThat(warnings.messages()).hasSize(2);
  }

  private void refuse(@Nullable ZonedDateTime renewTime, @Nullable Integer ttlSeconds) {
    var object =
        new LeaseBuilder()
            .withNewSpec()
            .withHolderIdentity("pod-7\n")
            .withLeaseDurationSeconds(ttlSeconds)
            .withRenewTime(renewTime)
            .endSpec()
            .build();
    log.refused(NAME, new LeaseObject.State(object));
  }
}
