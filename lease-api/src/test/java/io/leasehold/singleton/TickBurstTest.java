package io.leasehold.singleton;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.leasehold.LeaseProvider;
import io.leasehold.LeaseSettings;
import io.leasehold.memory.InMemoryLeases;
import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** Many jobs that are due together, on real threads and in real time. */
final class TickBurstTest {

  private static final int JOBS = 100;

  private record Run(String job, String threadName, Thread thread) {}

  @AutoClose private final LeaseProvider leases = InMemoryLeases.create();

  @Test
  void eachRunHasAThreadOfItsOwnWithItsJobsName() {
    Queue<Run> runs = new ConcurrentLinkedQueue<>();
    for (int i = 0; i < JOBS; i++) {
      String job = "burst-" + i;
      var _ =
          Singleton.builder(leases, LeaseSettings.of(job, "n1", Duration.ofSeconds(30)))
              .every(Duration.ofSeconds(1))
              .start(_ ->
                  runs.add(new Run(job, Thread.currentThread().getName(), Thread.currentThread())));
    }

    await().atMost(Duration.ofMinutes(1)).until(() -> runs.size() >= 3 * JOBS);

    List<Run> seen = List.copyOf(runs);
    assertThat(seen).extracting(Run::thread).doesNotHaveDuplicates();
    assertThat(seen).allMatch(run -> run.threadName().equals("singleton-" + run.job()));
  }
}
