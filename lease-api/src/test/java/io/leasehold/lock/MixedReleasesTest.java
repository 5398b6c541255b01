package io.leasehold.lock;

import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.LeaseProvider;
import io.leasehold.concurrent.Futures;
import io.leasehold.lock.LockCalls.Kind;
import io.leasehold.testing.ReleasedRecipes;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.TimeoutException;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Callers of releases 3 (f9b15d6), 4 (60ee112), 5 (453f611), 6 (9e58e06), 7 (669351e), 8 (618e7c3),
 * 9 (a471c20) and 10 (c735547) beside current ones, as during a deployment.
 */
final class MixedReleasesTest {

  private static final List<LockCalls> RELEASED =
      Stream.of(
              "f9b15d6", "60ee112", "453f611", "9e58e06", "669351e", "618e7c3", "a471c20",
              "c735547")
          .map(commit -> ReleasedRecipes.load(commit, LockCalls.class, LockDriver.class))
          .toList();

  /** A call that waits this long is starved or deadlocked. */
  private static final Duration LONG_WAIT = Duration.ofSeconds(3);

  @AutoClose private final RecipeFixture fixture = new RecipeFixture();
  private final List<Kind> holders = new ArrayList<>();
  private final List<String> violations = new ArrayList<>();
  private final Set<String> served = new HashSet<>();
  private boolean stopped;

  static Stream<Arguments> seeds() {
    return LongStream.rangeClosed(1, 15)
        .boxed()
        .flatMap(
            seed -> Stream.of(3, 4, 5, 6, 7, 8, 9, 10).map(release -> Arguments.of(release, seed)));
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void callersExcludeEachOtherAndNoneStarves(int release, long seed) {
    SplittableRandom random = new SplittableRandom(seed);
    List<Kind> kinds =
        List.of(
            Kind.READ,
            Kind.READ,
            Kind.WRITE,
            Kind.WRITE,
            Kind.PERMIT,
            Kind.PERMIT,
            Kind.PERMIT,
            Kind.PERMIT,
            Kind.PERMIT);
    for (int i = 0; i < 2 * kinds.size(); i++) {
      Duration latency = Duration.ofMillis(random.nextInt(1, 8));
      LeaseProvider node = new SlowProvider(fixture.node("n" + i), fixture.time, latency);
      call(
          i % 2 == 0 ? RELEASED.get(release - 3) : new LockDriver(),
          kinds.get(i / 2),
          node,
          random);
    }

    fixture.time.advance(LONG_WAIT.multipliedBy(2));
    stopped = true;
    fixture.time.advance(LONG_WAIT);

    assertThat(violations).isEmpty();
    assertThat(served).as("every kind in both releases").hasSize(6);
    assertThat(fixture.stored()).isEmpty();
  }

  private void call(LockCalls release, Kind kind, LeaseProvider node, SplittableRandom random) {
    if (stopped) {
      return;
    }
    String caller = kind + (RELEASED.contains(release) ? " of the earlier release" : "");
    Duration maxWait =
        random.nextInt(4) > 0 ? LONG_WAIT : Duration.ofMillis(20L * random.nextInt(3));
    var unused =
        release
            .acquire(kind, node, maxWait, fixture.time, random)
            .whenComplete(
                (leave, failure) -> {
                  Duration hold = Duration.ofMillis(random.nextInt(80));
                  if (failure == null) {
                    served.add(caller);
                    enter(kind);
                    fixture.time.schedule(
                        hold,
                        () -> {
                          holders.remove(kind);
                          leave.run();
                        });
                  } else if (maxWait.equals(LONG_WAIT)
                      || !(Futures.unwrap(failure) instanceof TimeoutException)) {
                    violations.add(caller + ": " + failure);
                  }
                  long pauseMillis = random.nextInt(kind == Kind.WRITE ? 600 : 20);
                  fixture.time.schedule(
                      hold.plusMillis(pauseMillis), () -> call(release, kind, node, random));
                });
  }

  private void enter(Kind kind) {
    holders.add(kind);
    int permits = Collections.frequency(holders, Kind.PERMIT);
    if (permits > LockCalls.PERMITS
        || (holders.contains(Kind.WRITE) && holders.size() - permits > 1)) {
      violations.add("overlap: " + holders);
    }
  }
}
