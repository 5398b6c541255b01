package io.leasehold.contract;

import static io.leasehold.contract.Scene.N1;
import static io.leasehold.contract.Scene.N2;
import static io.leasehold.contract.Scene.N3;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.leasehold.Checkpoint;
import io.leasehold.InvalidLeaseArgumentException;
import io.leasehold.Lease;
import io.leasehold.LeaseIndeterminateException;
import io.leasehold.LeaseInspector;
import io.leasehold.LeaseLimits;
import io.leasehold.LeaseNotHeldException;
import io.leasehold.LeaseSettings;
import io.leasehold.LeaseUnavailableException;
import io.leasehold.SavedCheckpoint;
import io.leasehold.contract.ContractCluster.Capability;
import io.leasehold.singleton.Singleton;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** Rules for checkpoints. */
public interface CheckpointRules {

  Scene scene();

  @Test
  @DisplayName("R126 A new holder reads the last acknowledged save")
  default void checkpointOutlivesItsGrant() {
    Scene scene = withCheckpoints();
    Lease first = scene.held(N1);
    assertThat(read(first)).isEmpty();
    SavedCheckpoint released = save(first, "released");
    scene.release(first);

    Lease second = scene.held(N2);
    assertThat(read(second)).contains(released);
    SavedCheckpoint revoked = save(second, "revoked");
    scene.revoke(N1, second);

    Lease third = awaitGrant(N3);
    assertThat(read(third)).contains(revoked);
    SavedCheckpoint expired = save(third, "expired");
    scene.require(Capability.CRASH);
    scene.cluster().crash(N3);

    assertThat(read(awaitGrant(N1))).contains(expired);
  }

  @Test
  @DisplayName("R127 Only the current grant changes a checkpoint")
  default void formerHolderChangesNothing() {
    Scene scene = withCheckpoints();
    Lease lease = scene.held(N1);
    Checkpoint former = checkpointOf(lease);
    SavedCheckpoint saved = save(lease, "saved");

    assertNotHeld(scene.lease(N2, N1).checkpoint(scene.token(lease)));
    scene.release(lease);
    assertNotHeld(former);
    long token = scene.hold(lease);
    assertNotHeld(former);
    assertThat(scene.await("the former holder's read", former.readAsync())).contains(saved);

    // The holder still considers its grant valid, so only the store can reject this save.
    scene.require(Capability.DISCONNECT);
    scene.cluster().disconnect(N1);
    CompletionStage<Void> delayed = lease.checkpoint(token).saveAsync("delayed");
    scene.await("the revocation", scene.inspector(N2).revokeUnsafely(scene.name(), token, "test"));
    SavedCheckpoint successors = save(scene.held(N2), "successor");
    scene.cluster().reconnect(N1);

    assertThat(scene.awaitFailure("the delayed save", delayed))
        .isInstanceOfAny(LeaseNotHeldException.class, LeaseIndeterminateException.class);
    scene.always(scene.ttls(0.5), "no change", () -> stored().equals(Optional.of(successors)));
  }

  @Test
  @DisplayName("R128 Changes take effect in the order of their calls")
  default void changesKeepTheirOrder() {
    Scene scene = withCheckpoints();
    Lease lease = scene.held(N1);
    List<CompletionStage<Void>> first =
        List.of(checkpointOf(lease).saveAsync("first"), lease.release());
    assertThat(scene.await("the acquire", lease.acquire())).isTrue();
    awaitAll(first);
    assertThat(stored().map(SavedCheckpoint::text)).contains("first");

    Checkpoint checkpoint = checkpointOf(lease);
    awaitAll(
        List.of(checkpoint.saveAsync("a"), checkpoint.saveAsync("b"), checkpoint.deleteAsync()));
    assertThat(stored()).isEmpty();

    List<CompletionStage<Void>> calls = new ArrayList<>(List.of(checkpoint.deleteAsync()));
    for (int i = 1; i <= scene.cluster().rounds(); i++) {
      calls.add(checkpointOf(lease).saveAsync("save " + i));
    }
    calls.add(lease.release());
    awaitAll(calls);

    assertThat(stored().map(SavedCheckpoint::text)).contains("save " + scene.cluster().rounds());
  }

  @Test
  @DisplayName("R129 An unconfirmed change reports an unknown outcome")
  default void unconfirmedSaveSaysSo() {
    Scene scene = withCheckpoints();
    scene.require(Capability.DISCONNECT);
    Lease lease = scene.held(N2);
    Checkpoint checkpoint = checkpointOf(lease);
    SavedCheckpoint confirmed = save(lease, "confirmed");

    if (scene.cluster().capabilities().contains(Capability.DEAFEN)) {
      scene.cluster().deafen(N2);
    } else {
      scene.cluster().disconnect(N2);
    }
    Throwable failure = scene.awaitFailure("the save", checkpoint.saveAsync("unconfirmed"));
    Lease next = awaitGrant(N1);
    Optional<SavedCheckpoint> inherited = read(next);
    scene.cluster().reconnect(N2);

    if (!(failure instanceof LeaseIndeterminateException)) {
      assertThat(failure).isInstanceOf(LeaseUnavailableException.class);
      assertThat(inherited).as("after %s", failure).contains(confirmed);
    }
    scene.always(scene.ttls(0.5), "no late change", () -> stored().equals(inherited));
  }

  @Test
  @DisplayName("R130 A checkpoint keeps any text within its limit")
  default void textIsKeptOrRejected() {
    Lease lease = withCheckpoints().held(N1);
    String longest = "é".repeat(LeaseLimits.CHECKPOINT_BYTES_MAX / 2);

    for (String text : List.of("", " two\nlines\0😀 ", longest)) {
      SavedCheckpoint saved = save(lease, text);
      assertThat(stored()).contains(saved);
    }
    for (String invalid : Arrays.asList(longest + "x", "\ud800", null)) {
      assertThatThrownBy(() -> checkpointOf(lease).saveAsync(invalid))
          .isInstanceOf(InvalidLeaseArgumentException.class)
          .hasMessageContaining("text");
    }

    assertThat(stored().map(SavedCheckpoint::text)).contains(longest);
  }

  @Test
  @DisplayName("R131 The inspector lists all checkpoints, and deletes only those of free leases")
  default void inspectorListsAndDeletes() {
    Scene scene = withCheckpoints();
    String prefix = scene.name() + "/";
    List<SavedCheckpoint> saved = new ArrayList<>();
    List<Lease> leases = new ArrayList<>();
    // The last two names have the opposite order in UTF-16.
    for (String suffix : List.of("", "0", "/", "/\uffee", "/😀")) {
      Lease lease =
          scene.cluster().node(N1).lease(LeaseSettings.of(scene.name() + suffix, N1, scene.ttl()));
      scene.hold(lease);
      leases.add(lease);
      saved.add(save(lease, suffix));
    }
    scene.release(leases.getLast());
    LeaseInspector inspector = scene.inspector(N2);
    String free = saved.getLast().name();

    assertThat(scene.await("a page", inspector.listCheckpoints(prefix, "", 2)))
        .isEqualTo(saved.subList(2, 4));
    assertThat(scene.await("a page", inspector.listCheckpoints(prefix, saved.get(3).name(), 2)))
        .containsExactly(saved.getLast());
    assertThat(scene.awaitFailure("the deletion", inspector.deleteCheckpoint(prefix, "held")))
        .isInstanceOf(LeaseUnavailableException.class);
    assertThat(scene.await("the deletion", inspector.deleteCheckpoint(free, "free"))).isTrue();
    assertThat(scene.await("the deletion", inspector.deleteCheckpoint(free, "again"))).isFalse();
    assertThat(scene.await("a page", inspector.listCheckpoints(prefix, "", 10)))
        .isEqualTo(saved.subList(2, 4));
  }

  @Test
  @DisplayName("R132 A stopping task can save its last position")
  default void closeWaitsForTheLastSave() {
    Scene scene = withCheckpoints();
    CompletableFuture<Void> started = new CompletableFuture<>();
    var _ =
        Singleton.builder(scene.cluster().node(N1), scene.settings(N1))
            .timer(scene.timer())
            .startAsync(context -> {
              CompletableFuture<Void> cancelled = new CompletableFuture<>();
              context.onCancel(() -> cancelled.complete(null));
              started.complete(null);
              return cancelled.thenCompose(_ -> context.checkpoint().saveAsync("last"));
            });
    scene.await("the task's start", started);

    scene.cluster().close(N1);

    assertThat(stored().map(SavedCheckpoint::text)).contains("last");
  }

  private Scene withCheckpoints() {
    scene().require(Capability.CHECKPOINTS);
    return scene();
  }

  private Checkpoint checkpointOf(Lease held) {
    return held.checkpoint(scene().token(held));
  }

  /** Saves a text, and returns what a read must then return. */
  private SavedCheckpoint save(Lease held, String text) {
    scene().await("the save", checkpointOf(held).saveAsync(text));
    return new SavedCheckpoint(held.settings().name(), text, scene().token(held), false);
  }

  private Optional<SavedCheckpoint> read(Lease held) {
    return scene().await("the read", checkpointOf(held).readAsync());
  }

  private Optional<SavedCheckpoint> stored() {
    return scene().await("the read", scene().inspector(N3).findCheckpoint(scene().name()));
  }

  private Lease awaitGrant(String node) {
    Lease lease = scene().lease(node);
    assertThat(scene().await("the grant", lease.acquire(scene().ttls(20)))).isTrue();
    return lease;
  }

  private void awaitAll(List<CompletionStage<Void>> calls) {
    calls.forEach(call -> scene().await("a call", call));
  }

  private void assertNotHeld(Checkpoint checkpoint) {
    assertThat(scene().awaitFailure("the save", checkpoint.saveAsync("stale")))
        .isInstanceOf(LeaseNotHeldException.class);
    assertThat(scene().awaitFailure("the deletion", checkpoint.deleteAsync()))
        .isInstanceOf(LeaseNotHeldException.class);
  }
}
