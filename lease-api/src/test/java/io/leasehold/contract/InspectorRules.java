package io.leasehold.contract;

import static io.leasehold.contract.Scene.N1;
import static io.leasehold.contract.Scene.N2;
import static io.leasehold.contract.Scene.N3;
import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.Lease;
import io.leasehold.LeaseEvent;
import io.leasehold.LeaseEvent.Kind;
import io.leasehold.LeaseStatus;
import io.leasehold.Subscription;
import io.leasehold.contract.ContractCluster.Capability;
import java.util.List;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** Rules for reads and watches through an inspector. */
public interface InspectorRules {

  Scene scene();

  @Test
  @DisplayName("R75 find returns the holder, or nothing for a free lease")
  default void findTellsTheHolder() {
    Scene scene = scene();
    assertThat(scene.find(N1)).isEmpty();
    Lease lease = scene.held(N1, "a");

    LeaseStatus status = scene.find(N2).orElseThrow();

    assertThat(status.name()).isEqualTo(scene.name());
    assertThat(status.owner()).isEqualTo("a");
    assertThat(status.node()).isEqualTo(scene.cluster().reportedName(N1));
    assertThat(status.fencingToken()).isEqualTo(scene.token(lease));
    assertThat(status.ttl()).isEqualTo(scene.ttl());
    assertThat(status.remaining()).isPositive().isLessThanOrEqualTo(scene.ttl());
    assertThat(status.waiters()).isZero();
    assertThat(status.revoked()).isFalse();
  }

  @Test
  @DisplayName("R76 list returns all held leases, ordered by name")
  default void listIsInOrder() {
    Scene scene = scene();
    for (String suffix : List.of("c", "a", "b")) {
      scene.hold(
          scene.cluster().node(N1).lease(scene.settings(N1).withName(scene.name() + "/" + suffix)));
    }
    Lease freed = scene.cluster().node(N1).lease(scene.settings(N1).withName(scene.name() + "/d"));
    scene.hold(freed);
    scene.release(freed);

    List<String> names =
        scene.await("the list", scene.inspector(N2).list()).stream()
            .map(LeaseStatus::name)
            .filter(name -> name.startsWith(scene.name()))
            .toList();

    assertThat(names)
        .containsExactly(scene.name() + "/a", scene.name() + "/b", scene.name() + "/c");
  }

  /** See cases.md, 116: in another system, reads could return stale data by default. */
  @Test
  @DisplayName("R77 A read on any node sees all completed changes")
  default void readsAreLinearizable() {
    Scene scene = scene();

    for (String writer : List.of(N1, N2, N3)) {
      Lease lease = scene.held(writer);
      for (String reader : List.of(N3, N1, N2)) {
        assertThat(scene.find(reader).map(LeaseStatus::fencingToken))
            .as("token read by %s after %s acquired", reader, writer)
            .contains(scene.token(lease));
      }
      scene.release(lease);
      for (String reader : List.of(N3, N1, N2)) {
        assertThat(scene.find(reader)).as("after the release").isEmpty();
      }
    }
  }

  @Test
  @DisplayName("R78 A watch reports the current state and then each change, in order")
  default void watchFollowsEachChange() {
    Scene scene = scene();
    String name = scene.name();
    try (Events events = Events.of(scene.inspector(N3), name)) {
      scene.until("the initial state", () -> events.count() == 1);
      Lease first = scene.held(N1, "a");
      long firstToken = scene.token(first);
      scene.release(first);
      Lease second = scene.held(N2, "b");
      long secondToken = scene.token(second);
      scene.revoke(N1, second);
      scene.until("all change events", () -> events.count() >= 5);

      assertThat(events.seen().subList(0, 5))
          .containsExactly(
              new LeaseEvent(Kind.FREE, name, null, null, 0, ""),
              new LeaseEvent(
                  Kind.GRANTED, name, "a", scene.cluster().reportedName(N1), firstToken, ""),
              new LeaseEvent(
                  Kind.RELEASED, name, "a", scene.cluster().reportedName(N1), firstToken, ""),
              new LeaseEvent(
                  Kind.GRANTED, name, "b", scene.cluster().reportedName(N2), secondToken, ""),
              new LeaseEvent(
                  Kind.REVOKED, name, "b", scene.cluster().reportedName(N2), secondToken, ""));
    }
  }

  @Test
  @DisplayName("R79 A watch starts with the current holders")
  default void watchBeginsWithTheHolder() {
    Scene scene = scene();
    String name = scene.name();
    Lease lease = scene.held(N1, "a");
    LeaseEvent current =
        new LeaseEvent(
            Kind.CURRENT, name, "a", scene.cluster().reportedName(N1), scene.token(lease), "");

    try (Events one = Events.of(scene.inspector(N2), name);
        Events all = Events.ofAll(scene.inspector(N2))) {
      scene.until("the single watch's initial state", () -> one.count() == 1);
      scene.until("the global watch's initial state", () -> all.has(Kind.CURRENT, name));
      scene.release(lease);
      scene.until("the single watch's release event", () -> one.has(Kind.RELEASED, name));
      scene.until("the global watch's release event", () -> all.has(Kind.RELEASED, name));

      assertThat(one.seen()).hasSize(2).startsWith(current);
      assertThat(all.seen()).contains(current);
    }
  }

  @Test
  @DisplayName(
      "R80 An observer that throws does not affect others, and a closed one gets no events")
  default void observersAreIndependent() {
    Scene scene = scene();
    Events closed = Events.of(scene.inspector(N2), scene.name());
    Subscription thrower =
        scene
            .inspector(N2)
            .watch(
                scene.name(),
                _ -> {
                  throw new IllegalStateException("an observer of the contract kit throws");
                });
    Events events = Events.of(scene.inspector(N2), scene.name());
    scene.until("the initial state", () -> closed.count() == 1 && events.count() == 1);

    closed.close();
    closed.close();
    scene.held(N1);
    scene.until("the grant event", () -> events.count() == 2);
    scene.settle();
    thrower.close();
    events.close();

    assertThat(closed.count()).isEqualTo(1);
  }

  /** cases.md, 56: a watch that missed events must still deliver the latest state. */
  @Test
  @DisplayName("R81 A watch reports the current state after a partition")
  default void watchCatchesUp() {
    Scene scene = scene();
    scene.require(Capability.DISCONNECT);
    Lease lease = scene.held(N1, "a");
    try (Events events = Events.of(scene.inspector(N3), scene.name())) {
      scene.until("the initial state", () -> events.count() == 1);

      scene.cluster().disconnect(N3);
      scene.release(lease);
      Lease other = scene.held(N2, "b");
      scene.settle();
      scene.cluster().reconnect(N3);

      scene.until(
          "the last state arrives", () -> events.last().fencingToken() == scene.token(other));
      assertThat(events.last().kind()).isIn(Kind.CURRENT, Kind.GRANTED);
    }
  }
}
