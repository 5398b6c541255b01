package io.leasehold.raft.simulation;

import static org.junit.jupiter.api.Assertions.assertAll;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

import io.leasehold.raft.simulation.ProgressSimulation.Disturbance;
import java.time.Duration;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Every lock recovers while its load continues. {@code -Dseed=FIRST -Dseeds=COUNT} runs other
 * seeds.
 *
 * <p>CPU time is not modelled. {@code LeaseLock}, the blocking {@code LeaseScope.acquire}, and the
 * Spring, Vert.x and Pekko adapters need real threads, so only the lease waits that they use are
 * covered. ShedLock does not queue.
 */
final class ProgressSimulationTest {

  private static final long SEED = Long.getLong("seed", 1);
  private static final long SEEDS = Long.getLong("seeds", 1);
  private static final Duration HOLD = Duration.ofMillis(50);
  private static final Duration BEFORE = Duration.ofSeconds(2);
  private static final Duration AFTER = Duration.ofSeconds(40);

  @ParameterizedTest
  @EnumSource
  void lockRecoversFromEveryDisturbance(LoadedLock lock) {
    assertAll(
        LongStream.range(SEED, SEED + SEEDS)
            .mapToObj(seed ->
                () ->
                    assertDoesNotThrow(
                        () -> ProgressSimulation.run(lock, seed), lock + ", seed " + seed)));
  }

  @Test
  void noReadTimesOutAfterOneWrite() {
    try (var simulation = new ProgressSimulation(LoadedLock.READ_WRITE, SEED, 100, HOLD)) {
      simulation.checkAllGranted("before the write", BEFORE, () -> {});
      simulation.checkAllGranted(
          "after the write", AFTER, () -> simulation.traffic().call(true, Duration.ZERO));
    }
  }

  @Test
  void noAcquireTimesOutAfterAllPermitsWereTaken() {
    try (var simulation = new ProgressSimulation(LoadedLock.MANY_PERMITS, SEED, 60, HOLD)) {
      simulation.checkAllGranted("before the burst", BEFORE, () -> {});
      simulation.checkAllGranted(
          "after the burst",
          AFTER,
          () -> {
            for (int i = 0; i < 64; i++) {
              simulation.traffic().call(false, Duration.ofSeconds(1));
            }
          });
    }
  }

  @Test
  void busyReadWriteLeaseRecoversFromOverload() {
    try (var simulation = new ProgressSimulation(LoadedLock.READ_WRITE, SEED, 500, HOLD)) {
      simulation.checkAllGranted("before the overload", BEFORE, simulation::startWrites);
      simulation.checkRecovery(List.of(Disturbance.OVERLOAD));
    }
  }

  @Test
  void busySemaphoreRecoversFromOverload() {
    try (var simulation = new ProgressSimulation(LoadedLock.MANY_PERMITS, SEED, 300, HOLD)) {
      simulation.checkAllGranted("before the overload", BEFORE, () -> {});
      simulation.checkRecovery(List.of(Disturbance.BURST, Disturbance.OVERLOAD));
    }
  }
}
