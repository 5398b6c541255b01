package io.leasehold.store.protocol;

import java.util.Set;

/**
 * One member's view of the voters, by name.
 *
 * @param group the id of its Raft group
 * @param previousVoters the old voters during joint consensus; otherwise empty
 * @param healthy the members that it reaches and knows no problem of, possibly including itself
 */
public record QuorumView(
    String group, Set<String> voters, Set<String> previousVoters, Set<String> healthy) {

  /** The failure tolerance of a cluster without a quorum. */
  public static final int NO_QUORUM = -1;

  public boolean isVoter(String member) {
    return voters.contains(member) || previousVoters.contains(member);
  }

  /**
   * Returns how many of the counted members can fail in a cluster that has a quorum now. Joint
   * consensus needs a majority of both sets of voters.
   */
  public int failureTolerance(Set<String> counted) {
    int spare = spare(voters, counted);
    return previousVoters.isEmpty() ? spare : Math.min(spare, spare(previousVoters, counted));
  }

  private static int spare(Set<String> voters, Set<String> counted) {
    int majority = voters.size() / 2 + 1;
    return Math.max(0, (int) voters.stream().filter(counted::contains).count() - majority);
  }
}
