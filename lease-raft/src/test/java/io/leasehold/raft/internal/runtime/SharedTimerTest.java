package io.leasehold.raft.internal.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.leasehold.time.VirtualTime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

final class SharedTimerTest {

  private static final Duration SECOND = Duration.ofSeconds(1);

  private final VirtualTime time = new VirtualTime();
  private final List<Consumer<String>> detectors = new ArrayList<>();
  private final List<String> reported = new ArrayList<>();
  private int threads;
  private final SharedTimer shared =
      new SharedTimer(
          () -> {
            threads++;
            return new SharedTimer.Running(time, () -> threads--);
          },
          (_, onSuspend) -> {
            detectors.add(onSuspend);
            return Optional.of(() -> detectors.remove(onSuspend));
          });

  private SharedTimer.Share open(String client) {
    SharedTimer.Share share = shared.open(error -> reported.add(client + " " + error.getMessage()));
    share.onSuspend(why -> reported.add(client + " " + why));
    return share;
  }

  @Test
  void oneThreadAndDetectorServeAllClientsUntilTheLastCloses() {
    SharedTimer.Share first = open("a");
    SharedTimer.Share second = open("b");
    detectors.getFirst().accept("1");

    first.close();
    first.close();
    time.advance(SECOND);
    assertThat(threads).isOne();
    detectors.getFirst().accept("2");
    second.close();
    time.advance(SECOND);

    assertThat(reported).containsExactlyInAnyOrder("a 1", "b 1", "b 2");
    assertThat(detectors).isEmpty();
    assertThat(threads).isZero();
  }

  @Test
  void laterClientStartsANewThreadAndDetector() {
    open("a").close();

    open("b");
    time.advance(SECOND);
    detectors.getFirst().accept("1");

    assertThat(reported).containsExactly("b 1");
    assertThat(threads).isOne();
  }

  @Test
  void closeDropsOnlyThatClientsTasks() {
    SharedTimer.Share first = open("a");
    var unused = first.schedule(SECOND, () -> reported.add("a before"));
    unused = open("b").schedule(SECOND, () -> reported.add("b"));

    first.close();
    unused = first.schedule(SECOND, () -> reported.add("a after"));
    time.advance(SECOND);

    assertThat(reported).containsExactly("b");
  }

  @Test
  void errorInATaskStopsOnlyItsClient() {
    open("a");
    var _ =
        open("b")
            .schedule(
                SECOND,
                () -> {
                  throw new OutOfMemoryError("heap");
                });

    assertThatThrownBy(() -> time.advance(SECOND)).isInstanceOf(OutOfMemoryError.class);

    assertThat(reported).containsExactly("b heap");
  }
}
