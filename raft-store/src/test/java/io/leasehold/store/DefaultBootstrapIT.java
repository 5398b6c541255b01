package io.leasehold.store;

import static io.leasehold.store.StoreAssertions.assertHeld;
import static io.leasehold.store.StoreAssertions.assertKeepsWaiting;
import static io.leasehold.store.StoreCluster.LIMIT;
import static io.leasehold.testing.Waits.awaitUntil;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.leasehold.store.StoreCluster.Client;
import io.leasehold.store.config.StoreConfig;
import io.leasehold.store.member.StoreNode;
import io.leasehold.testing.FreePorts;
import io.leasehold.testing.RecordedLog;
import java.nio.file.Path;
import java.time.Duration;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Members with host names, which resolve to loopback here, form a cluster only by a date. */
@NullMarked
final class DefaultBootstrapIT {

  private static final Duration TTL = Duration.ofMinutes(5);

  @TempDir Path root;

  private String run(Class<?> program) throws Exception {
    return new ChildJvm(root).hosts("127.0.0.1 localhost n1.shop n2.shop n3.shop").run(program);
  }

  @Test
  void membersThatHaveAllLostTheirDisksWaitAndSayWhy() throws Exception {
    run(LossOfAllDisks.class);
  }

  static final class LossOfAllDisks {
    public static void main(String[] args) throws Exception {
      try (StoreCluster cluster = cluster("shop", "n1", "n2", "n3")) {
        long index = bootstrapAndAcquire(cluster);
        for (Member member : cluster.members()) {
          cluster.stop(member.id());
          cluster.start(member.id());
          assertHeld(cluster.leader(), index);
        }
        empty(cluster);

        cluster.startAll();

        cluster.nodes().forEach(DefaultBootstrapIT::assertAsksForADate);
      }
    }
  }

  @Test
  void restoredMemberNeedsNoSettingButWaitsOnceItIsEmpty() throws Exception {
    run(Restore.class);
  }

  static final class Restore {
    public static void main(String[] args) throws Exception {
      Path backup = Path.of("leases.zip");
      long index;
      try (StoreCluster old = cluster("shop", "n1")) {
        index = bootstrapAndAcquire(old);
        StoreCluster.get(old.leader().backup(backup), LIMIT);
      }
      try (StoreCluster restored = cluster("shop2", "n1")) {
        WithoutWait.restore(backup, restored.config("n1"));
        assertHeld(restored.start("n1"), index);
        empty(restored);

        assertAsksForADate(restored.start("n1"));
      }
    }
  }

  @Test
  void trueFormsNoClusterButTheAdvisedDateDoes() throws Exception {
    run(True.class);
  }

  static final class True {
    public static void main(String[] args) {
      try (StoreCluster cluster = cluster("shop", "n1")) {
        StoreNode node = cluster.start("n1", own -> own.withBootstrap(true));
        assertAsksForADate(node);
        String why = node.status().waitsFor().orElseThrow();
        LocalDate advised = LocalDate.parse(why.replaceFirst(".*bootstrap=(\\S+) .*", "$1"));
        cluster.stopAll();

        assertThat(cluster.start("n1", own -> own.withBootstrap(advised)).status().waitsFor())
            .isEmpty();
      }
    }
  }

  @Test
  void memberWithDataAcceptsAnyValueWithoutAWarning() throws Exception {
    run(LeftOn.class);
  }

  static final class LeftOn {
    public static void main(String[] args) throws Exception {
      try (RecordedLog log = RecordedLog.of("io.leasehold.store.member.membership");
          StoreCluster cluster = cluster("shop", "n1")) {
        long index = bootstrapAndAcquire(cluster);
        for (UnaryOperator<StoreConfig> value :
            List.<UnaryOperator<StoreConfig>>of(
                own -> own.withBootstrap(true),
                own -> own.withBootstrap(false),
                own -> own.withBootstrap(LocalDate.EPOCH),
                own -> own.withBootstrap(LocalDate.MAX))) {
          cluster.stopAll();
          assertHeld(cluster.start("n1", value), index);
        }

        assertThat(log.warningsWith("bootstrap")).isEmpty();
      }
    }
  }

  private static StoreCluster cluster(String name, String... ids) {
    List<Member> members =
        Stream.of(ids).map(id -> new Member(id, id + ".shop", FreePorts.next())).toList();
    return new StoreCluster(name, Path.of(name), members, config -> config);
  }

  @CanIgnoreReturnValue
  private static long bootstrapAndAcquire(StoreCluster cluster) throws Exception {
    LocalDate today = LocalDate.now(ZoneOffset.UTC);
    cluster
        .members()
        .forEach(member -> cluster.start(member.id(), own -> own.withBootstrap(today)));
    awaitUntil(() -> cluster.nodes().stream().allMatch(node -> node.status().leader().isPresent()));
    Client client = new Client(1);
    return client.hold(cluster.leader(), "held", TTL).index();
  }

  private static void empty(StoreCluster cluster) throws Exception {
    cluster.stopAll();
    for (Member member : cluster.members()) {
      StoreCluster.delete(cluster.folder(member.id()));
    }
  }

  private static void assertAsksForADate(StoreNode node) {
    assertKeepsWaiting(node, "never served", "bootstrap=2", "otherwise", "restore a backup");
  }
}
