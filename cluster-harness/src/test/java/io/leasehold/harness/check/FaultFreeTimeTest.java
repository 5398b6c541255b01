package io.leasehold.harness.check;

import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.harness.check.FaultFreeTime.Disturbance;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Fault-free time excludes faults and the settle time after them. */
class FaultFreeTimeTest {

  private final FaultFreeTime faultFree =
      new FaultFreeTime(
          List.of(new Disturbance(400, 500), new Disturbance(100, 150), new Disturbance(140, 200)),
          10);

  @Test
  void faultsAndSettleTimeExtendADeadline() {
    assertThat(faultFree.after(0, 100)).isEqualTo(100);
    assertThat(faultFree.after(0, 101)).isEqualTo(211);
    assertThat(faultFree.after(120, 5)).isEqualTo(215);
    assertThat(faultFree.after(0, 291)).isEqualTo(511);
    assertThat(faultFree.after(600, 5)).isEqualTo(605);
    assertThat(faultFree.after(Call.NEVER, 5)).isEqualTo(Call.NEVER);
  }

  @Test
  void detectsIntervalsThatOverlapAFault() {
    assertThat(faultFree.between(0, 99)).isTrue();
    assertThat(faultFree.between(0, 100)).isFalse();
    assertThat(faultFree.between(205, 300)).isFalse();
    assertThat(faultFree.between(211, 399)).isTrue();
    assertThat(faultFree.between(511, 900)).isTrue();
  }

  @Test
  void permanentFaultPostponesADeadlineForever() {
    assertThat(new FaultFreeTime(List.of(new Disturbance(100, Call.NEVER)), 10).after(0, 101))
        .isEqualTo(Call.NEVER);
  }
}
