package io.leasehold.harness.chaos;

import java.io.IOException;
import java.time.Duration;
import java.util.List;

/**
 * How the nodes of a {@link NamespaceNetwork} reach each other without faults. By default, they
 * have fixed addresses and no delay.
 */
interface Topology extends AutoCloseable {

  /** Sets a topology up in new namespaces. */
  @FunctionalInterface
  interface Factory {
    Topology create(Namespaces namespaces) throws IOException;
  }

  static Topology local(Namespaces namespaces) {
    return () -> namespaces;
  }

  Namespaces namespaces();

  /** Describes this topology, for the report. */
  default String means() {
    return "fixed addresses";
  }

  /** The host under which a node is listed. */
  default String host(String node) {
    return namespaces().address(node);
  }

  /** The command prefix that starts a node's process. */
  default List<String> prefix(String node) {
    return namespaces().prefix(node);
  }

  /** The mean round trip between two nodes. */
  default Duration roundTrip(String one, String other) {
    return Duration.ZERO;
  }

  /** Prepares a stopped member's restart, which may change its address. */
  default void prepareRestart(String member) throws IOException {}

  /** See {@link Network#impersonate}. */
  default void impersonate(String spare, String member)
      throws IOException, FaultNotPossibleException {
    throw new FaultNotPossibleException("members are not listed by name");
  }

  /** Leaves the namespaces open. */
  @Override
  default void close() {}
}
