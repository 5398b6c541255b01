package io.leasehold.store.clients;

import io.leasehold.time.Timer;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.HashSet;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.apache.ratis.thirdparty.io.grpc.Status;

/**
 * Moves the clients of a closing member, a few at a time. A client leaves only once another member
 * serves it, so the pace follows the capacity of the cluster. Confined to the port's thread.
 */
final class Drain {

  static final Duration DURATION_MAX = Duration.ofMinutes(1);

  static final int MOVING_MAX = 16;

  /** A client that takes longer may have nowhere to go, and no longer holds up the next one. */
  static final Duration MOVE_TIME = Duration.ofSeconds(2);

  /** The time allowed for a client that must be disconnected, since its arrival is not visible. */
  static final Duration RECONNECT_TIME = Duration.ofMillis(200);

  private static final long PATIENCE_MILLIS_MIN = 2_000;
  private static final long PATIENCE_MILLIS_PER_CLIENT = 50;
  private static final long PATIENCE_MILLIS_MAX = 10_000;

  private final Timer timer;
  private final Collection<Outbound> clients;
  private final TopologyFeed topology;
  private final Status status;
  private final CompletableFuture<Void> done;
  private final Queue<Outbound> waiting;
  private final Set<Outbound> moving = new HashSet<>();
  private Timer.Cancellable giveUp = () -> {};

  /**
   * @param clients a live view of the connected clients
   */
  Drain(
      Timer timer,
      Collection<Outbound> clients,
      TopologyFeed topology,
      Status status,
      CompletableFuture<Void> done) {
    this.timer = timer;
    this.clients = clients;
    this.topology = topology;
    this.status = status;
    this.done = done;
    this.waiting = new ArrayDeque<>(clients);
  }

  void left(Outbound client) {
    if (client.canMove) {
      moving.remove(client);
    }
    proceed();
  }

  /** Waits for the next departure; longer for more clients, whose disconnect would cost more. */
  void proceed() {
    giveUp.cancel();
    if (clients.isEmpty()) {
      done.complete(null);
      return;
    }
    long millis = PATIENCE_MILLIS_MIN + PATIENCE_MILLIS_PER_CLIENT * clients.size();
    giveUp =
        timer.schedule(
            Duration.ofMillis(Math.min(millis, PATIENCE_MILLIS_MAX)), () -> done.complete(null));
    moveNext();
  }

  private void moveNext() {
    while (moving.size() < MOVING_MAX && !waiting.isEmpty()) {
      Outbound client = waiting.remove();
      if (!client.isClosed()) {
        move(client);
      }
    }
  }

  private void move(Outbound client) {
    moving.add(client);
    var unused =
        timer.schedule(
            client.canMove ? MOVE_TIME : RECONNECT_TIME,
            () -> {
              moving.remove(client);
              moveNext();
            });
    if (client.canMove) {
      topology.askToMove(client);
    } else {
      client.close(status);
    }
  }
}
