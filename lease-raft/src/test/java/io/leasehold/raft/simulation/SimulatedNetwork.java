package io.leasehold.raft.simulation;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Queue;
import java.util.Set;

/**
 * Delivers messages between nodes, with configurable delay, reordering, duplication and loss. Links
 * can be partitioned in one direction. Confined to the simulation's thread.
 */
public final class SimulatedNetwork {

  private final World world;
  private final Set<Link> cut = new HashSet<>();
  private final Set<Link> held = new HashSet<>();
  private final Map<Link, Long> delays = new HashMap<>();
  private final Queue<Runnable> buffered = new ArrayDeque<>();
  private Conditions conditions = Conditions.RELIABLE;

  SimulatedNetwork(World world) {
    this.world = world;
  }

  /**
   * How the network behaves.
   *
   * @param delayNanosMin the shortest latency
   * @param delayNanosMax the longest normal latency
   * @param lossChance the probability that a message is lost
   * @param duplicateChance the probability that a message is duplicated
   * @param lateChance the probability that a message exceeds the normal latency
   * @param lateNanosMax the longest latency of a late message
   */
  public record Conditions(
      long delayNanosMin,
      long delayNanosMax,
      double lossChance,
      double duplicateChance,
      double lateChance,
      long lateNanosMax) {

    /** Each message takes half a millisecond. */
    public static final Conditions RELIABLE = new Conditions(500_000, 500_000, 0, 0, 0, 0);
  }

  public void setConditions(Conditions newConditions) {
    conditions = newConditions;
  }

  /** Adds a fixed delay in both directions between two nodes. */
  void setDelay(String one, String other, Duration oneWay) {
    delays.put(new Link(one, other), oneWay.toNanos());
    delays.put(new Link(other, one), oneWay.toNanos());
  }

  /** Drops all messages from one node to another. */
  public void cut(String from, String to) {
    cut.add(new Link(from, to));
  }

  /** Buffers messages from one node to another until {@link #healAll}. */
  public void hold(String from, String to) {
    held.add(new Link(from, to));
  }

  /** Ends the partition from one node to another. */
  public void heal(String from, String to) {
    cut.remove(new Link(from, to));
  }

  /** Ends all partitions and delivers the buffered messages. */
  public void healAll() {
    cut.clear();
    held.clear();
    for (Runnable delivery = buffered.poll(); delivery != null; delivery = buffered.poll()) {
      delivery.run();
    }
  }

  /** Returns whether the link from one node to another is up. */
  public boolean passes(String from, String to) {
    return from.equals(to) || !cut.contains(new Link(from, to));
  }

  /** Returns whether the link between two nodes is up in both directions. */
  public boolean connects(String one, String other) {
    return passes(one, other) && passes(other, one);
  }

  /**
   * Sends a message. A node's messages to itself always arrive.
   *
   * @param delivery runs when the message arrives
   */
  public void send(String from, String to, Runnable delivery) {
    if (from.equals(to)) {
      world.after(world.between(0, conditions.delayNanosMin), delivery);
      return;
    }
    if (!passes(from, to) || world.chance(conditions.lossChance)) {
      world.count(Occurrence.MESSAGE_LOST);
      return;
    }
    scheduleDelivery(from, to, delivery);
    if (world.chance(conditions.duplicateChance)) {
      world.count(Occurrence.MESSAGE_TWICE);
      scheduleDelivery(from, to, delivery);
    }
  }

  private void scheduleDelivery(String from, String to, Runnable delivery) {
    long delayNanos = world.between(conditions.delayNanosMin, conditions.delayNanosMax);
    if (world.chance(conditions.lateChance)) {
      world.count(Occurrence.MESSAGE_LATE);
      delayNanos = world.between(conditions.delayNanosMax, conditions.lateNanosMax);
    }
    world.after(
        delayNanos + delays.getOrDefault(new Link(from, to), 0L),
        () -> {
          if (held.contains(new Link(from, to))) {
            buffered.add(delivery);
          } else if (passes(from, to)) {
            delivery.run();
          }
        });
  }

  private record Link(String from, String to) {}
}
