package io.leasehold.harness.chaos;

import io.leasehold.store.Member;
import java.io.IOException;
import java.util.List;
import java.util.Optional;

/** The network between the nodes of a run, with fault injection. Confined to one thread. */
interface Network extends AutoCloseable {

  /** Describes this network, for the report. */
  String means();

  /** Describes the addresses and distances, for the report. */
  default String topology() {
    return "fixed addresses";
  }

  /** The members' Raft addresses as the given node reaches them. */
  List<Member> members(String node);

  /** The address on which a member serves remote clients. */
  Member clientPort(String member);

  /** The members' client ports as a remote client reaches them. */
  List<Member> seeds(String client);

  /** The address on which a member serves HTTP. */
  Member httpPort(String member);

  /** The members' HTTP ports as a remote client reaches them. */
  List<Member> httpBackends(String client);

  /** The address that a member advertises to clients; empty for the member's default. */
  default Optional<String> advertisedAddress(String member) {
    return Optional.empty();
  }

  /** Whether clients can use the advertised addresses without bypassing the faults. */
  boolean allowsDiscovery();

  /** The command prefix that starts a node's process in this network. */
  List<String> prefix(String node);

  /** Prepares a stopped member's restart. Returns its new address if it has moved. */
  default Optional<String> prepareRestart(String member) throws IOException {
    return Optional.empty();
  }

  /** Makes a spare host, and no other, resolve a member's name to the spare's own address. */
  default void impersonate(String spare, String member)
      throws IOException, FaultNotPossibleException {
    throw new FaultNotPossibleException("members are not listed by name");
  }

  /**
   * Partitions a node from all others.
   *
   * @param direction the traffic to block: {@code both}, {@code in} or {@code out}
   * @param reset whether to reset connections instead of dropping packets
   * @return an action that heals the partition
   * @throws FaultNotPossibleException if this network does not support the fault
   */
  Undo cut(String node, String direction, boolean reset)
      throws IOException, FaultNotPossibleException;

  /** Like {@link #cut}, but partitions a remote client from one member only. */
  Undo cutLink(String client, String member, String direction, boolean reset) throws IOException;

  /** Limits a node's bandwidth to a rate such as {@code 256kbit}. */
  Undo slow(String node, String rate) throws IOException, FaultNotPossibleException;

  /**
   * Delays or stalls all traffic of a node. Reverting the fault half-closes its connections.
   *
   * @param how {@code delay MILLIS} or {@code stall both}
   */
  Undo delay(String node, String how) throws IOException, FaultNotPossibleException;

  /** Drops a node's incoming packets with the given probability. */
  Undo lose(String node, String probability) throws IOException, FaultNotPossibleException;

  @Override
  void close();

  /** Reverts a fault. */
  @FunctionalInterface
  interface Undo {
    void undo() throws IOException;
  }
}
