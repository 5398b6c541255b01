package io.leasehold.raft.internal.member;

import io.leasehold.Internal;
import io.leasehold.LeaseProvider;
import io.leasehold.raft.RaftLeases;
import io.leasehold.raft.internal.hold.Holds;
import java.util.Optional;

/**
 * Gives the server access to a member's caller-renewed leases.
 *
 * @hidden
 */
@Internal
public final class MemberHolds {

  private MemberHolds() {}

  /**
   * Returns empty unless the provider is a member: a remote client may use only its own sessions.
   */
  public static Optional<Holds> of(LeaseProvider provider) {
    return provider instanceof RaftLeases member ? member.holds() : Optional.empty();
  }
}
