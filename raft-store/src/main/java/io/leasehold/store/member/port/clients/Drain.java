package io.leasehold.store.member.port.clients;

import io.leasehold.time.Timer;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.HashSet;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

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

  private static final long PATIENCE_MILLIS_MIN = 2_000;
  private static final long PATIENCE_MILLIS_PER_CLIENT = 50;
  private static final long PATIENCE_MILLIS_MAX = 10_000;

  private final Timer timer;
  private final Collection<Outbound> clients;
  private final TopologyFeed topology;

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
      CompletableFuture<Void> done) {
    this.timer = timer;
    this.clients = clients;
    this.topology = topology;

    this.done = done;
    this.waiting = new ArrayDeque<>(clients);
  }

  void left(Outbound client) {
    moving.remove(client);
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
    var _ =
        timer.schedule(
            MOVE_TIME,
            () -> {
              moving.remove(client);
              moveNext();
            });
    topology.askToMove(client);
  }
}
