package io.leasehold.harness.chaos;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assumptions.assumeThatCode;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/**
 * A Pekko cluster with a singleton, sharding and lease-majority goes through a seeded sequence of
 * faults. No actor may run twice, and all must respond in the end.
 *
 * <p>{@code -Dsequence.seed} selects the sequence; even seeds embed the members. {@code
 * -Dsequence.steps} replaces the drawn steps, and {@code -Dsequence.shards} sets the shards in use
 * for each of three entity types.
 */
final class PekkoSequencesIT {

  private static final long SEED = Long.getLong("sequence.seed", 6);
  private static final int SHARDS = Integer.getInteger("sequence.shards", 20);
  private static final int STEPS = 3;

  /** Shorter than the 108 s or more for which an unreleased lease would still be held. */
  private static final Duration WITHOUT_EXPIRY = Duration.ofSeconds(90);

  private static final Duration WITH_EXPIRY = Duration.ofMinutes(8);

  private enum Step {
    CRASH,
    /** One node reaches neither the others nor their members. */
    ISOLATE,
    /** One node reaches only the store, so both sides compete for the resolver's lease. */
    SPLIT,
    ROLLING_RESTART,
    FULL_STOP
  }

  private final Random random = new Random(new SplittableRandom(SEED).nextLong());

  @Test
  void noActorRunsTwiceAndAllRespondInTheEnd(@TempDir(cleanup = CleanupMode.ON_SUCCESS) Path logs)
      throws Exception {
    List<Step> steps = steps();
    boolean embedded = SEED % 2 == 0;
    try (Namespaces network = PodsIT.namespacesOrSkip(PekkoCluster.NODES.toArray(String[]::new));
        PekkoCluster cluster = new PekkoCluster(logs, network, embedded, SHARDS)) {
      assumeThatCode(() -> cluster.heal("n1")).as("needs iptables").doesNotThrowAnyException();
      cluster.report(
          "seed %s, %s: %s in %s".formatted(SEED, embedded ? "embedded" : "remote", steps, logs));
      cluster.start();
      cluster.awaitAllActors(WITH_EXPIRY);
      boolean graceful = true;
      for (Step step : steps) {
        graceful &= step == Step.ROLLING_RESTART || step == Step.FULL_STOP;
        run(step, cluster);
        if (graceful) {
          cluster.awaitAllActors(WITHOUT_EXPIRY);
        } else {
          cluster.runFor(Duration.ofSeconds(random.nextInt(20)));
        }
      }
      cluster.awaitAllActors(WITH_EXPIRY);
      if (steps.equals(List.of(Step.CRASH))) {
        assertThat(cluster.downings()).as("nodes downed after a single crash").isZero();
      }
    }
  }

  private List<Step> steps() {
    String given = System.getProperty("sequence.steps", "");
    return given.isEmpty()
        ? random.ints(STEPS, 0, Step.values().length).mapToObj(i -> Step.values()[i]).toList()
        : List.of(given.split(",", -1)).stream().map(Step::valueOf).toList();
  }

  private void run(Step step, PekkoCluster cluster) throws Exception {
    List<String> nodes = new ArrayList<>(PekkoCluster.NODES);
    Collections.shuffle(nodes, random);
    // The resolver decides about 25 s after a fault.
    Duration duration = Duration.ofSeconds(15 + random.nextInt(35));
    String first = nodes.getFirst();
    cluster.report(
        "%s in the order %s; a fault lasts %s s".formatted(step, nodes, duration.toSeconds()));
    switch (step) {
      case CRASH -> {
        cluster.kill(first);
        cluster.runFor(duration);
        cluster.start(first);
      }
      case ISOLATE, SPLIT -> {
        cluster.partition(first, step == Step.SPLIT);
        cluster.runFor(duration);
        cluster.heal(first);
      }
      case ROLLING_RESTART -> {
        for (String node : nodes) {
          cluster.stop(node);
          cluster.start(node);
          cluster.awaitMember(node);
        }
      }
      case FULL_STOP -> {
        for (String node : nodes) {
          cluster.stop(node);
        }
        for (String node : nodes) {
          cluster.start(node);
        }
      }
    }
    cluster.report(step + " has ended");
  }
}
