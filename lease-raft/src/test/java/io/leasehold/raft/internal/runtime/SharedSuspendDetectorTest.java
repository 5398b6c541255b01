package io.leasehold.raft.internal.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.Subscription;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

final class SharedSuspendDetectorTest {

  private final List<Consumer<String>> detectors = new ArrayList<>();
  private final List<String> told = new ArrayList<>();
  private final SharedSuspendDetector shared =
      new SharedSuspendDetector(
          (timer, onSuspend) -> {
            detectors.add(onSuspend);
            return Optional.of(() -> detectors.remove(onSuspend));
          });

  private Subscription subscribe(String client) {
    return shared.subscribe(why -> told.add(client + " " + why)).orElseThrow();
  }

  @Test
  void oneDetectorServesAllClientsUntilTheLastCloses() {
    Subscription first = subscribe("a");
    Subscription second = subscribe("b");
    assertThat(detectors).hasSize(1);
    detectors.get(0).accept("1");

    first.close();
    first.close();
    detectors.get(0).accept("2");
    second.close();

    assertThat(told).containsExactlyInAnyOrder("a 1", "b 1", "b 2");
    assertThat(detectors).isEmpty();
  }

  @Test
  void laterClientStartsANewDetector() {
    subscribe("a").close();

    Subscription later = subscribe("b");
    detectors.get(0).accept("1");
    later.close();

    assertThat(told).containsExactly("b 1");
  }
}
