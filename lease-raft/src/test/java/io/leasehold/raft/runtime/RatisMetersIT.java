package io.leasehold.raft.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.raft.RaftLeases;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.Metrics;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Ratis' meters in the global registry, over the life of a node. */
final class RatisMetersIT {

  @Test
  void metersSurviveAStepDownAndAreRemovedOnClose(@TempDir Path root) {
    List<RaftLeases> nodes = Nodes.cluster(root, "metered1", "metered2");
    try {
      Nodes.makeLeader(nodes.get(0));
      List<Meter.Id> asLeader = metersOf("metered1");
      assertThat(asLeader)
          .extracting(Meter.Id::getName)
          .contains("ratis.server.clientWriteRequest", "ratis.log_worker.flushTime");

      Nodes.makeLeader(nodes.get(1));
      assertThat(metersOf("metered1")).containsAll(asLeader);

      Nodes.makeLeader(nodes.get(0));
      assertThat(metersOf("metered1")).containsAll(asLeader);
    } finally {
      Nodes.close(nodes);
    }
    assertThat(metersOf("metered")).isEmpty();
  }

  private static List<Meter.Id> metersOf(String node) {
    return Metrics.globalRegistry.getMeters().stream()
        .map(Meter::getId)
        .filter(id -> String.valueOf(id.getTag("member")).startsWith(node))
        .toList();
  }
}
