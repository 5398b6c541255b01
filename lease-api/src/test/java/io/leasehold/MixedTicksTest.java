package io.leasehold;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.memory.InMemoryCluster;
import io.leasehold.testing.ReleasedRecipes;
import io.leasehold.time.Timer;
import io.leasehold.time.VirtualTime;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** An instance of release 7 to 10, on the node "old", shares a job with a current one. */
@ParameterizedClass
@ValueSource(strings = {"669351e", "618e7c3", "a471c20", "c735547"})
final class MixedTicksTest {

  private record Run(String node, long tickSecond) {}

  private final VirtualTime time = new VirtualTime();
  private final InMemoryCluster cluster = InMemoryCluster.onVirtualTime(time);
  private final List<Run> runs = new ArrayList<>();
  private final PeriodicJob old;

  MixedTicksTest(String commit) {
    old = ReleasedRecipes.load(commit, PeriodicJob.class, LinkedPeriodicJob.class);
  }

  @ParameterizedTest
  @ValueSource(strings = {"io.leasehold.singleton.Singleton", "io.leasehold.time.Ticks"})
  void oldInstanceUsesTheReleasedClass(String name) throws ClassNotFoundException {
    ClassLoader released = old.getClass().getClassLoader();

    assertThat(released.loadClass(name).getClassLoader()).isInstanceOf(ReleasedRecipes.class);
  }

  @ParameterizedTest
  @CsvSource({"old, new", "new, old"})
  void successorSkipsAStartedTickAndRunsAMissedOne(String first, String second) {
    Instance holder = new Instance(first, Duration.ZERO);
    Instance successor = new Instance(second, Duration.ZERO);
    time.advance(ofSeconds(6));
    holder.crash(); // during the tick of 5 s
    time.advance(ofMinutes(1));
    Instance restarted = new Instance(first, Duration.ZERO);
    time.advance(ofSeconds(58));
    successor.crash(); // just before the tick of 125 s
    time.advance(ofSeconds(30));
    restarted.shutDown();

    assertThat(runs).containsExactly(new Run(first, 5), new Run(second, 65), new Run(first, 125));
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3, 4, 5})
  void crashesRestartsAndClockErrorsRepeatNoTick(long seed) {
    SplittableRandom random = new SplittableRandom(seed);
    Instance[] instances = {new Instance("old", Duration.ZERO), new Instance("new", Duration.ZERO)};
    for (int restart = 0; restart < 200; restart++) {
      time.advance(ofMillis(random.nextInt(40_000)));
      int chosen = random.nextInt(instances.length);
      if (random.nextBoolean()) {
        instances[chosen].crash();
      } else {
        instances[chosen].shutDown();
      }
      instances[chosen] = new Instance(instances[chosen].node, ofSeconds(random.nextInt(-30, 31)));
    }

    long ticks = Duration.ofNanos(time.nanos()).dividedBy(PeriodicJob.PERIOD);
    assertThat(runs).map(Run::tickSecond).doesNotHaveDuplicates();
    assertThat(runs).map(Run::node).contains("old", "new").hasSizeGreaterThan((int) ticks * 3 / 4);
  }

  /** A process, whose timers end with it. */
  private final class Instance {
    private final String node;
    private final Runnable shutdown;
    private boolean crashed;

    Instance(String node, Duration clockError) {
      this.node = node;
      PeriodicJob job = node.equals("old") ? old : new LinkedPeriodicJob();
      Timer timer = (delay, task) -> time.schedule(delay, () -> runUnlessCrashed(task));
      shutdown =
          job.start(
              cluster.node(node),
              LeaseSettings.of("report", node, ofSeconds(10)),
              timer,
              () -> Instant.EPOCH.plusNanos(time.nanos()).plus(clockError),
              new SplittableRandom(1),
              tick -> runs.add(new Run(node, tick.getEpochSecond())));
      time.runDue();
    }

    private void runUnlessCrashed(Runnable task) {
      if (!crashed) {
        task.run();
      }
    }

    void crash() {
      crashed = true;
      cluster.crash(node);
    }

    void shutDown() {
      shutdown.run();
      time.advance(ofSeconds(5));
    }
  }
}
