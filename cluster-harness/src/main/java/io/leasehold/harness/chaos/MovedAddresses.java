package io.leasehold.harness.chaos;

import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;

/**
 * Tracks each member's new address until every process resolves it. Until then, the member does not
 * count as ready. Confined to the run's thread.
 */
final class MovedAddresses {

  private static final Duration POLL_PAUSE = Duration.ofMillis(500);
  private static final Duration RESPONSE_LIMIT = Duration.ofMillis(500);

  private final Supplier<List<ChaosNode>> nodes;
  private final Duration addressCache;
  private final RunLog log;
  private final Map<String, Move> moves = new HashMap<>();

  /**
   * @param nextPoll when to ask the processes again
   * @param expiry when no process can still have the old address in its cache
   */
  private record Move(String address, long nextPoll, long expiry) {}

  /**
   * @param addressCache how long the processes cache a resolved address
   */
  MovedAddresses(Supplier<List<ChaosNode>> nodes, Duration addressCache, RunLog log) {
    this.nodes = nodes;
    this.addressCache = addressCache;
    this.log = log;
  }

  void moved(String member, String address) {
    log.say("%s moves to %s", member, address);
    // An earlier lookup would put the old address into the caches.
    long published = log.now() + PodTopology.DNS_LAG.plus(POLL_PAUSE).toNanos();
    moves.put(member, new Move(address, published, published + addressCache.toNanos()));
  }

  /** Whether all processes resolve the member's current address. */
  boolean isResolved(String member) {
    Move move = moves.get(member);
    if (move == null) {
      return true;
    }
    if (log.now() < move.nextPoll()) {
      return false;
    }
    if (log.now() < move.expiry()
        && !nodes.get().stream().allMatch(node -> resolves(node, member, move.address()))) {
      moves.put(member, new Move(move.address(), log.now() + POLL_PAUSE.toNanos(), move.expiry()));
      return false;
    }
    moves.remove(member);
    log.say("all nodes resolve the new address of %s", member);
    return true;
  }

  private static boolean resolves(ChaosNode node, String member, String address) {
    if (!node.isServingCommands()) {
      return !node.isAlive();
    }
    try {
      return node.ask("resolve", Pods.host(member), RESPONSE_LIMIT).equals(address);
    } catch (IOException _) {
      return false;
    }
  }
}
