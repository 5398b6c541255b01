package io.leasehold.raft.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.leasehold.raft.MemberConfig;
import io.leasehold.raft.RaftLeases;
import io.leasehold.store.FreeMembers;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.Metrics;
import io.micrometer.core.instrument.config.MeterFilter;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/**
 * Fails a start at several stages, as an incompatible Micrometer would, by throwing for a meter.
 */
@Execution(ExecutionMode.CONCURRENT)
final class FailedStartIT {

  @Test
  void failedStartLeavesNoThreadOrMeterAndCanBeRetried(@TempDir Path root) throws Exception {
    Scenario.runInChild(Failures.class, root);
  }

  static final class Failures implements Scenario, MeterFilter {

    private volatile String failing = "none";

    @Override
    public Meter.Id map(Meter.Id id) {
      if (id.getName().startsWith(failing)) {
        throw new NoSuchMethodError("simulated for " + failing);
      }
      return id;
    }

    @Override
    public void run(Path root) {
      Metrics.globalRegistry.config().meterFilter(this);
      Set<Thread> before = Thread.getAllStackTraces().keySet();
      RaftLeases.Builder node =
          RaftLeases.builder(
                  MemberConfig.of(
                      "test", "n1", List.of(FreeMembers.named("n1")), root.resolve("n1")))
              .meters(Metrics.globalRegistry);

      // The first start bootstraps the cluster; the others find its data directory.
      for (String stage :
          List.of(
              "ratis.server",
              "ratis.leader_election",
              "ratis.log_worker.dataQueueSize",
              "ratis.state_machine",
              "leasehold.term")) {
        failing = stage;
        assertThatThrownBy(node::start).as(stage).hasStackTraceContaining("simulated for " + stage);
        assertThat(Metrics.globalRegistry.getMeters()).as(stage).isEmpty();
      }
      failing = "none";
      try (RaftLeases started = node.start()) {
        Nodes.awaitServing(started);
      }

      // The JDK keeps a process reaper thread for a minute after RocksDB has run ldd.
      Nodes.await("all new threads have ended")
          .untilAsserted(() ->
              assertThat(Thread.getAllStackTraces().keySet())
                  .filteredOn(thread -> !thread.getName().startsWith("process reaper"))
                  .isSubsetOf(before));
    }
  }
}
