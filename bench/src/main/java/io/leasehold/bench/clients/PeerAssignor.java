package io.leasehold.bench.clients;

import java.util.List;

/** Another system's assignment of partitions. The profile {@code peers} provides them. */
public interface PeerAssignor {

  String name();

  /**
   * Assigns the partitions to each set of workers in turn.
   *
   * @return the number of times that a partition changed its worker after the first assignment
   */
  int moves(int partitions, List<List<String>> memberships);
}
