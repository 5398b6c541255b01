package io.leasehold.contract;

import static io.leasehold.contract.Scene.N1;
import static io.leasehold.contract.Scene.N2;
import static io.leasehold.contract.Scene.N3;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.tuple;

import io.leasehold.Lease;
import io.leasehold.LeaseEvent;
import io.leasehold.LeaseEvent.Kind;
import io.leasehold.LeaseStatus;
import io.leasehold.contract.ContractCluster.Capability;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** Rules for holders' values, and for reads by name prefix. */
public interface ElectionRules {

  Scene scene();

  private static Lease withValue(Scene scene, String node, String value) {
    return scene.cluster().node(node).lease(scene.settings("a").withValue(value));
  }

  private static String valueOf(Scene scene) {
    return scene.find(N3).orElseThrow().value();
  }

  private static Lease named(Scene scene, String name) {
    return scene.cluster().node(N1).lease(scene.settings("a").withName(name));
  }

  private static List<String> page(Scene scene, String prefix, String after) {
    return scene.await("the page", scene.inspector(N2).listPrefix(prefix, after, 3)).stream()
        .map(LeaseStatus::name)
        .toList();
  }

  @Test
  @DisplayName("R97 Observers receive the holder's value with its token")
  default void valueComesWithTheToken() {
    Scene scene = scene();
    scene.require(Capability.VALUES);
    String name = scene.name();
    String value = " \"\n\0" + "é".repeat(510);
    try (Events early = Events.of(scene.inspector(N2), name)) {
      scene.until("the initial state", () -> early.count() == 1);
      Lease lease = withValue(scene, N1, value);
      long token = scene.hold(lease);

      assertThat(valueOf(scene)).isEqualTo(value);
      assertThat(scene.await("the page", scene.inspector(N2).listPrefix(name, "", 1)))
          .extracting(LeaseStatus::value)
          .containsExactly(value);
      try (Events late = Events.of(scene.inspector(N3), name)) {
        scene.until("the current holder", () -> late.count() == 1);
        assertThat(late.last())
            .isEqualTo(
                new LeaseEvent(
                    Kind.CURRENT, name, "a", scene.cluster().reportedName(N1), token, value));
      }
      scene.release(lease);
      scene.until("the release", () -> early.count() >= 3);
      assertThat(early.seen())
          .endsWith(
              new LeaseEvent(
                  Kind.GRANTED, name, "a", scene.cluster().reportedName(N1), token, value),
              new LeaseEvent(
                  Kind.RELEASED, name, "a", scene.cluster().reportedName(N1), token, ""));
    }
  }

  @Test
  @DisplayName("R98 A value is fixed for its grant")
  default void valueIsFixedForItsGrant() {
    Scene scene = scene();
    scene.require(Capability.VALUES);
    long token = scene.hold(withValue(scene, N1, "first"));
    Lease other = withValue(scene, N1, "second");

    assertThat(scene.hold(other)).isEqualTo(token);
    assertThat(valueOf(scene)).isEqualTo("first");
    scene.release(other);
    scene.hold(other);
    assertThat(valueOf(scene)).isEqualTo("second");
  }

  @Test
  @DisplayName("R99 A hand-over publishes the waiter's value")
  default void handOverPublishesTheValue() {
    Scene scene = scene();
    scene.require(Capability.VALUES);
    Lease first = withValue(scene, N1, "first");
    Lease second = withValue(scene, N2, "second");
    scene.hold(first);
    CompletableFuture<Boolean> secondsTurn = scene.queued(second, 1);
    CompletableFuture<Boolean> thirdsTurn = scene.queued(scene.lease(N3), 2);
    try (Events events = Events.of(scene.inspector(N3), scene.name())) {
      scene.until("the initial state", () -> events.count() == 1);

      scene.release(first);
      assertThat(scene.await("the first hand-over", secondsTurn)).isTrue();
      scene.release(second);
      assertThat(scene.await("the second hand-over", thirdsTurn)).isTrue();
      scene.until("both hand-overs", () -> events.count() >= 5);

      assertThat(events.seen())
          .filteredOn(event -> event.kind() != Kind.RELEASED)
          .extracting(LeaseEvent::value)
          .containsExactly("first", "second", "");
    }
  }

  @Test
  @DisplayName("R100 A reclaim publishes the newer process's value")
  default void reclaimPublishesTheValue() {
    Scene scene = scene();
    scene.require(Capability.VALUES);
    scene.require(Capability.RECLAIM);
    scene.hold(withValue(scene, N1, "older"));
    scene.restart(N2);

    scene.hold(
        scene.cluster().node(N2).lease(scene.settings("a").withValue("newer").withReclaim(true)));

    assertThat(valueOf(scene)).isEqualTo("newer");
  }

  @Test
  @DisplayName("R101 A prefix listing returns exactly the matching leases, in pages")
  default void prefixListsInPages() {
    Scene scene = scene();
    scene.require(Capability.INSPECTOR);
    String prefix = scene.name() + "/";
    for (String suffix : List.of("/😀", "0", "/a", "", "/", "/ｚ", ".")) {
      scene.hold(named(scene, scene.name() + suffix));
    }

    assertThat(page(scene, prefix, "")).containsExactly(prefix, prefix + "a", prefix + "ｚ");
    assertThat(page(scene, prefix, prefix + "ｚ")).containsExactly(prefix + "😀");
    assertThat(page(scene, prefix, prefix)).startsWith(prefix + "a");
    assertThat(page(scene, prefix, scene.name())).startsWith(prefix);
    assertThat(page(scene, prefix, scene.name() + "0")).isEmpty();
    assertThat(page(scene, prefix + "*", "")).isEmpty();
    assertThatIllegalArgumentException()
        .isThrownBy(() -> page(scene, "x".repeat(513), ""))
        .withMessageContainingAll("prefix", "512");
  }

  @Test
  @DisplayName("R102 A prefix watch reports exactly the matching leases")
  default void prefixWatchReportsItsLeases() {
    Scene scene = scene();
    scene.require(Capability.INSPECTOR);
    String prefix = scene.name() + "/";
    Lease outside = scene.held(N1);
    Lease inside = named(scene, prefix + "a");
    scene.hold(inside);
    try (Events events = Events.ofPrefix(scene.inspector(N2), prefix)) {
      scene.until("the initial state", () -> events.count() >= 1);

      scene.release(outside);
      scene.hold(named(scene, prefix + "b"));
      scene.release(inside);
      scene.until("the release", () -> events.has(Kind.RELEASED, prefix + "a"));

      assertThat(events.seen())
          .extracting(LeaseEvent::kind, LeaseEvent::name)
          .containsExactly(
              tuple(Kind.CURRENT, prefix + "a"),
              tuple(Kind.GRANTED, prefix + "b"),
              tuple(Kind.RELEASED, prefix + "a"));
    }
  }
}
