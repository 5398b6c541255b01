package io.leasehold.harness.up;

import static java.util.Objects.requireNonNull;

import io.leasehold.harness.up.ClusterView.Claim;
import io.leasehold.internal.text.DurationFormat;
import io.leasehold.internal.text.Quoted;
import io.leasehold.server.wire.AcquireAnswer;
import io.leasehold.server.wire.HolderView;
import io.leasehold.server.wire.LeaseRow;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * Describes the progress and the outcome of one acquire. Confined to the event loop.
 *
 * @param tokenBefore the last token that was granted before the request
 */
record AcquireText(
    Claim claim, Duration ttl, Duration maxWait, long tokenBefore, EarlierGrants earlier) {

  /** Only the store's queue shows that the acquire waits for a holder, and not for a quorum. */
  boolean isQueued(LeaseRow stored) {
    return maxWait.isPositive() && stored.waiters() > 0;
  }

  String unanswered() {
    return "No answer yet: " + claim.who() + " has requested " + lease();
  }

  String waiting(LeaseRow stored) {
    return claim.who() + " is waiting for " + lease() + obstacle(stored);
  }

  /** A repeated acquire joins its owner's grant or pending request, and gets that one's TTL. */
  String granted(AcquireAnswer answer) {
    long token = requireNonNull(answer.fencingToken());
    boolean isRepeated = token <= tokenBefore;
    String text =
        "%s %s %s, token %s"
            .formatted(claim.who(), isRepeated ? "already holds" : "holds", lease(), token);
    Long millis = answer.ttlMillis();
    if (millis == null) {
      return text;
    }
    String withTtl = text + ", with a TTL of " + DurationFormat.compact(Duration.ofMillis(millis));
    return millis == ttl.toMillis()
        ? withTtl
        : withTtl + "; for " + DurationFormat.compact(ttl) + ", release it first";
  }

  String refused(LeaseRow stored) {
    return claim.who() + " did not acquire " + lease() + obstacle(stored);
  }

  /** A waiter stays in the queue when its node dies, so it can still be granted the lease. */
  String unknown(@Nullable Throwable failure) {
    return "it is unknown whether %s acquires %s: %s"
        .formatted(claim.who(), lease(), CallFailures.message(failure));
  }

  /** A node that reports a failure has given the acquire up, and releases a late grant. */
  String failed(@Nullable Throwable failure, boolean lacksQuorum) {
    String reason =
        lacksQuorum
            ? "%s has no quorum%s; restore a majority, and acquire again"
                .formatted(claim.node(), maxWait.isPositive() ? ", which ends a wait early" : "")
            : CallFailures.message(failure);
    return claim.who() + " did not acquire " + lease() + ": " + reason;
  }

  private String obstacle(LeaseRow stored) {
    HolderView holder = stored.holder();
    if (holder == null) {
      return "";
    }
    Claim held = new Claim(claim.name(), holder.owner(), holder.node());
    if (earlier.includes(stored)) {
      return ": %s acquired it through an earlier process of %s, and it has not expired yet"
          .formatted(Quoted.line(held.owner()), held.node());
    }
    if (stored.revoked()) {
      return ": it was revoked from " + held.who() + ", but is not yet released or expired";
    }
    return held.equals(claim)
        ? ": another grant to " + held.who() + " has not ended yet"
        : ": " + held.who() + " holds it";
  }

  private String lease() {
    return Quoted.text(claim.name());
  }
}
