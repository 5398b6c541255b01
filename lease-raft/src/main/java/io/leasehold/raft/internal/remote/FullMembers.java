package io.leasehold.raft.internal.remote;

import java.util.HashSet;
import java.util.Set;

/**
 * Decides when a search has seen enough full members to back off. Not thread-safe.
 *
 * <p>Until then, the search continues as after refusals, because a load balancer may still pick a
 * member with room. A full member names itself in a gRPC trailer.
 */
final class FullMembers {

  /** A client with nothing to lose stops after this many, even if it has not seen every member. */
  private static final int REJECTIONS_MAX = 3;

  private final Set<String> names = new HashSet<>();
  private int rejections;
  private boolean oneHasFailed;

  void add(String member) {
    names.add(member);
    rejections++;
  }

  /** Notes an attempt that found no running member. */
  void failed() {
    oneHasFailed = true;
  }

  /**
   * A holder keeps searching until every member is full, or all but one that has failed.
   *
   * @param members zero if unknown
   */
  boolean leaveNoPlace(int members, boolean hasClaims) {
    return (members > 0 && !names.isEmpty() && names.size() >= members - (oneHasFailed ? 1 : 0))
        || (!hasClaims && rejections >= REJECTIONS_MAX);
  }

  void clear() {
    names.clear();
    rejections = 0;
    oneHasFailed = false;
  }
}
