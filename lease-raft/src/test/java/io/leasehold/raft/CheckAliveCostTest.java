package io.leasehold.raft;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import io.leasehold.Lease;
import io.leasehold.raft.internal.runtime.SystemClocks;
import io.leasehold.time.Ticker;
import java.lang.management.ManagementFactory;
import org.junit.jupiter.api.Test;

/** Users call checkAlive before each unit of work, so it must not allocate. */
final class CheckAliveCostTest {

  private static final int CALLS = 1_000;
  private static final int ROUNDS = 20;

  private final ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();

  @Test
  void checkAliveAllocatesNothingWhetherHeldOrNot() {
    ClientFixture fixture = new ClientFixture();
    Lease held = fixture.held();
    Lease notHeld = fixture.lease("b");

    assertThat(allocatedBytes(held::checkAlive)).isZero();
    assertThat(allocatedBytes(notHeld::checkAlive)).isZero();
  }

  @Test
  void readingTheSystemClockAllocatesNothing() {
    Ticker clock = SystemClocks.ticker();

    assertThat(allocatedBytes(() -> clock.nanos() != 0)).isZero();
  }

  /** Returns the fewest bytes allocated in any round, which excludes JVM warm-up. */
  private long allocatedBytes(Check check) {
    int expected = timesTrue(check);
    long least = Long.MAX_VALUE;
    for (int round = 0; round < ROUNDS; round++) {
      long before = threads.getCurrentThreadAllocatedBytes();
      int actual = timesTrue(check);
      least = Math.min(least, threads.getCurrentThreadAllocatedBytes() - before);
      assertThat(actual).isEqualTo(expected);
    }
    return least;
  }

  private static int timesTrue(Check check) {
    int times = 0;
    for (int i = 0; i < CALLS; i++) {
      times += check.run() ? 1 : 0;
    }
    return times;
  }

  private interface Check {
    boolean run();
  }
}
