package io.leasehold.raft.internal.remote;

import io.leasehold.store.protocol.proto.ClientProtos.Propose;
import io.leasehold.store.protocol.proto.ClientProtos.Request;

/**
 * A renewal that a member may hold back to share a log entry. A copy without the delay ends that
 * wait: the member merges the two, or the store applies one of them (correctness.md, P11). Confined
 * to the strand.
 */
final class DelayedRenewal {

  private final MemberStream member;
  private final Propose request;
  private final long sentNanos;
  private boolean answered;
  private boolean copied;

  DelayedRenewal(MemberStream member, Propose request, long sentNanos) {
    this.member = member;
    this.request = request;
    this.sentNanos = sentNanos;
  }

  void hurry(long nowNanos) {
    if (!answered && !copied && nowNanos - sentNanos < request.getMaxDelayNanos()) {
      copied = true;
      member.send(
          Request.newBuilder().setPropose(request.toBuilder().clearMaxDelayNanos()), _ -> {});
    }
  }

  /** Notes the response, and returns whether a copy may be applied even if that is a rejection. */
  boolean answered() {
    answered = true;
    return copied;
  }
}
