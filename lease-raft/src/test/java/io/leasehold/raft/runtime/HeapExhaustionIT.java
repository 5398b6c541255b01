package io.leasehold.raft.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.Lease;
import io.leasehold.LeaseSettings;
import io.leasehold.raft.RaftLeases;
import io.leasehold.store.FreeMembers;
import io.leasehold.store.Member;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The application fills the leader's heap for three seconds and then frees it. */
final class HeapExhaustionIT {

  @Test
  void nodeRecoversOrNeedsARestart(@TempDir Path root) throws Exception {
    List<Member> members = FreeMembers.three();
    String list =
        members.stream()
            .map(each -> each.id() + "=" + each.address())
            .collect(Collectors.joining(","));
    List<RaftLeases> nodes = new ArrayList<>();
    try {
      nodes.add(Nodes.start(root, "n2", members));
      nodes.add(Nodes.start(root, "n3", members));

      Scenario.runInChild(Application.class, root, "-Xmx96m", "-Dmembers=" + list);

      nodes.add(Nodes.start(root, "n1", members));
      nodes.forEach(Nodes::awaitServing);
    } finally {
      Nodes.close(nodes);
    }
  }

  static final class Application implements Scenario {

    private volatile Object[] ballast;

    @Override
    public void run(Path root) {
      try (RaftLeases node =
          Nodes.start(root, "n1", Member.parseAll(System.getProperty("members")))) {
        Nodes.makeLeader(node);
        Lease lease = node.lease(LeaseSettings.of("printer", "a", Duration.ofSeconds(3)));
        AtomicInteger losses = new AtomicInteger();
        lease.onLost(_ -> losses.incrementAndGet());
        Nodes.await("the lease is acquired")
            .ignoreExceptions()
            .until(() -> lease.acquire().toCompletableFuture().join());

        fillHeap(Duration.ofSeconds(3).toNanos());

        Nodes.await("the node serves or needs a restart")
            .until(() -> Nodes.health(node), health -> health.serves() || health.needsRestart());
        assertThat(node.status().failure().orElse("")).doesNotContain("disk");
        Nodes.await("the lease is held or its loss is reported")
            .until(() -> lease.checkAlive() || losses.get() > 0);
      }
    }

    private void fillHeap(long nanos) {
      long start = System.nanoTime();
      int size = 1 << 18;
      while (size > 1 || System.nanoTime() - start < nanos) {
        try {
          Object[] next = new Object[size];
          next[0] = ballast;
          ballast = next;
        } catch (OutOfMemoryError _) {
          if (size > 1) {
            size /= 8;
            start = System.nanoTime();
          }
        }
      }
      ballast = null;
    }
  }
}
