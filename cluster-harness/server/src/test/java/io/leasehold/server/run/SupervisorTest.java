package io.leasehold.server.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.Lease;
import io.leasehold.LeaseLost;
import io.leasehold.LeaseSettings;
import io.leasehold.memory.InMemoryCluster;
import io.leasehold.server.run.Supervisor.State;
import io.leasehold.time.VirtualTime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

final class SupervisorTest {

  private static final Duration TTL = Duration.ofSeconds(10);
  private static final Duration KILL_AFTER = Duration.ofMinutes(1);

  private final VirtualTime time = new VirtualTime();
  private final InMemoryCluster cluster = InMemoryCluster.onVirtualTime(time);
  private final Lease lease = cluster.node("n1").lease(LeaseSettings.of("job", "a", TTL));
  private final FakeJob job = new FakeJob();
  private final Supervisor supervisor = new Supervisor(lease, job, time, KILL_AFTER);

  @BeforeEach
  void acquire() {
    var _ = lease.acquire();
    time.advance(Duration.ofMillis(100));
    assertThat(supervisor.poll(false)).isEqualTo(State.RUNNING);
    assertThat(job.signals).isEmpty();
  }

  @Test
  void daemonsAreStoppedAsSoonAsTheCommandExits() {
    job.exited = true;
    assertThat(supervisor.poll(false)).isEqualTo(State.RUNNING);
    assertKilledAfter(KILL_AFTER, false);

    job.gone = true;
    assertThat(supervisor.poll(false)).isEqualTo(State.FINISHED);
  }

  @Test
  void backgroundJobsThatFinishInTimeGetNoSignal() {
    leaveBackgroundJobs();
    time.advance(KILL_AFTER.minusNanos(1));
    assertThat(supervisor.poll(false)).isEqualTo(State.RUNNING);
    assertThat(job.signals).isEmpty();

    job.background = false;
    job.gone = true;
    assertThat(supervisor.poll(false)).isEqualTo(State.FINISHED);
  }

  @Test
  void backgroundJobsThatOutlastTheirTimeAreCutShort() {
    leaveBackgroundJobs();
    time.advance(KILL_AFTER);
    supervisor.poll(false);
    assertKilledAfter(KILL_AFTER, false);

    job.background = false;
    job.gone = true;
    assertThat(supervisor.poll(false)).isEqualTo(State.CUT_SHORT);
    assertThat(supervisor.overdueJobs()).containsExactly("sleep");
  }

  @Test
  void leaseLossEndsTheWaitForBackgroundJobs() {
    leaveBackgroundJobs();
    var _ = lease.release();
    supervisor.poll(false);

    assertKilledAfter(TTL.dividedBy(10), false);
  }

  @Test
  void stopRequestEndsTheWaitForBackgroundJobs() {
    leaveBackgroundJobs();
    supervisor.poll(true);
    assertKilledAfter(KILL_AFTER, true);

    job.gone = true;
    assertThat(supervisor.poll(true)).isEqualTo(State.FINISHED);
  }

  /** The command runs for a while first, because the jobs' time counts from its exit. */
  private void leaveBackgroundJobs() {
    time.advance(KILL_AFTER);
    job.exited = true;
    job.background = true;
    assertThat(supervisor.poll(false)).isEqualTo(State.RUNNING);
  }

  @Test
  void leaseLossDuringAShutdownKillsTheJobSooner() {
    job.shuttingDown = true;
    supervisor.poll(true);
    var _ = lease.release();

    assertKilledAfter(TTL.dividedBy(10), true);
  }

  @Test
  void jobThatIsShuttingDownGetsNoSignalUntilKillAfterElapses() {
    job.shuttingDown = true;
    supervisor.poll(true);
    job.exited = true;

    time.advance(KILL_AFTER.minusNanos(1));
    supervisor.poll(true);
    assertThat(job.signals).isEmpty();

    time.advance(Duration.ofNanos(1));
    supervisor.poll(true);
    assertThat(job.signals).containsExactly("KILL");
  }

  @Test
  void leaseLossIsReportedEvenIfTheJobHasSinceExited() {
    var _ = lease.release();
    job.exited = true;
    job.gone = true;

    assertThat(supervisor.poll(false)).isEqualTo(State.LOST);
  }

  @Test
  void pauseBeyondTheDeadlineKillsWithoutAGracePeriod() {
    cluster.pause("n1");
    time.advance(TTL);

    supervisor.poll(false);

    assertThat(job.signals).containsExactly("KILL");
  }

  @Test
  void takeoverKillsWithoutAGracePeriod() {
    var _ = lease.release();
    supervisor.lost(LeaseLost.Reason.TAKEN_OVER);

    supervisor.poll(false);

    assertThat(job.signals).containsExactly("KILL");
  }

  private void assertKilledAfter(Duration grace, boolean stopRequested) {
    time.advance(grace.minusNanos(1));
    supervisor.poll(stopRequested);
    assertThat(job.signals).containsExactly("TERM");
    time.advance(Duration.ofNanos(1));
    assertThat(supervisor.poll(stopRequested)).isEqualTo(State.RUNNING);
    assertThat(job.signals).containsExactly("TERM", "KILL");
  }

  private static final class FakeJob implements Job {
    final List<String> signals = new ArrayList<>();
    boolean exited;
    boolean gone;
    boolean shuttingDown;
    boolean background;

    @Override
    public boolean hasBackgroundJobs() {
      return background;
    }

    @Override
    public List<String> describeBackgroundJobs() {
      return background && signals.isEmpty() ? List.of("sleep") : List.of();
    }

    @Override
    public boolean isShuttingDown() {
      return shuttingDown;
    }

    @Override
    public boolean hasExited() {
      return exited;
    }

    @Override
    public boolean isGone() {
      return gone;
    }

    @Override
    public void terminate() {
      signals.add("TERM");
    }

    @Override
    public void kill() {
      signals.add("KILL");
    }
  }
}
