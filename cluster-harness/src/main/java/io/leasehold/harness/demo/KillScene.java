package io.leasehold.harness.demo;

import io.leasehold.server.client.NodeClient;
import io.leasehold.server.wire.AcquireAnswer;
import io.leasehold.server.wire.LeaseRow;
import java.time.Duration;

/** Kills the holder's process, and checks that the waiter gets the lease only after the TTL. */
final class KillScene {

  private final Stage stage;

  KillScene(Stage stage) {
    this.stage = stage;
  }

  void play(ContentionScene.Outcome before) {
    stage.scene("kill", "The holder is killed");
    String lease = before.lease();
    String holder = before.holder();
    String waiter = before.waiter();

    // Read the clock first, so that this time plus the remaining TTL is not after the expiry.
    long readAt = System.nanoTime();
    LeaseRow row = NodeClient.await(stage.node(waiter).find(lease));
    Long left = row.remainingMillis();
    if (row.holder() == null || left == null || !row.holder().node().equals(holder)) {
      throw new SceneFailedException(lease + " is not held by " + Stage.who(holder));
    }
    stage.cluster().kill(holder);
    stage.say(
        ("kill -9 %s: %s on %s dies without releasing. By the store's clock, its"
                + " lease has %s left.")
            .formatted(
                stage.cluster().process(holder).pid(),
                Stage.owner(holder),
                holder,
                Figures.of(Duration.ofMillis(left))));

    AcquireAnswer granted = NodeClient.await(before.waiting());
    Duration took = Stage.since(readAt);
    stage.check(
        granted.acquired() && took.toMillis() >= left,
        "%s takes over only after the TTL has expired".formatted(Stage.who(waiter)),
        "after " + Figures.of(took));
    Long token = granted.fencingToken();
    stage.check(
        token != null && token > before.token(),
        ("The token increased to %s, so a fenced resource rejects the dead holder's"
                + " late writes")
            .formatted(token),
        "");

    long restarted = System.nanoTime();
    stage.cluster().restart(holder);
    stage.say(
        "%s restarts on its data directory and is serving after %s."
            .formatted(holder, Figures.of(Stage.since(restarted))));
    stage.check(
        !stage.isAlive(holder, lease),
        "After the restart, %s no longer considers its old lease valid"
            .formatted(Stage.who(holder)),
        "checkAlive() is false");
    boolean unusedReleased = stage.release(waiter, lease);
  }
}
