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

  /**
   * The time to wait for one client to move before asking the next. A slower client may have no
   * other member to connect to.
   */
  static final Duration MOVE_TIME = Duration.ofSeconds(2);

  /**
   * The pause after disconnecting a client that does not support move requests. This member cannot
   * observe when that client has reconnected elsewhere.
   */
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

  /**
   * Moves the next clients, and restarts the timeout that ends the drain if no client leaves. The
   * timeout grows with the number of clients, since disconnecting many at once costs more.
   */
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
