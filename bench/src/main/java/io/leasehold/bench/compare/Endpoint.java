package io.leasehold.bench.compare;

import java.util.List;
import java.util.Optional;

/** One worker's access to a running store. */
public interface Endpoint {

  /**
   * Creates a contender. Thread-safe once the connection has had its first call.
   *
   * @param connection selects a network client, which connects to node {@code connection % 3}; an
   *     embedded member ignores it
   */
  Contender contender(int connection, String lease, String owner);

  /** Starts to connect a new client, if the store has clients. */
  default MemberClient connect(int node) {
    throw new UnsupportedOperationException("this endpoint has no clients");
  }

  /** The ports on which the members serve clients, if the store has any. */
  default List<Integer> clientPorts() {
    throw new UnsupportedOperationException("this endpoint has no clients");
  }

  /** Kills a member that is a child process, and returns the step that launches it again. */
  default Runnable kill(int node) {
    throw new UnsupportedOperationException("this endpoint has no child processes");
  }

  /** The leader's node number, from 0, or empty during an election. Called on worker 0 only. */
  Optional<Integer> leader();

  /** Moves leadership to the node whose JVM was warmed up as leader, if the store supports it. */
  default void restoreLeader() {}
}
