package io.leasehold.store.member.port.admin;

import io.leasehold.store.member.membership.MembershipChange;
import io.leasehold.store.member.peers.Delay;
import io.leasehold.store.protocol.ProposeException;
import io.leasehold.store.protocol.proto.AdminProtos.ClusterReport;
import io.leasehold.time.Ticker;
import io.leasehold.time.Timer;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Rejects membership changes and leadership transfers that rely on members which cannot append. It
 * repeats a failed check, because healthy members also fail one during an election. A member can
 * still fail between the check and the change. Thread-safe.
 */
public final class QuorumGuard implements MembershipChange.Guard {

  /**
   * Part of the warning of a member whose open log segment is deleted, which Ratis must rename in a
   * new term. Other members look for this text, so it must not change.
   */
  public static final String STOPS_IN_NEW_TERM = ", and a leader change would stop it";

  /** How long checks are repeated while the cluster serves. */
  private static final Duration RETRY_LIMIT = Duration.ofSeconds(3);

  /** How long a membership change waits for the cluster to serve. */
  private static final Duration OUTAGE_LIMIT = Duration.ofSeconds(10);

  private final Supplier<CompletableFuture<ClusterReport>> check;
  private final Ticker ticker;
  private final Delay pause;

  /**
   * @param check starts a new check of all members
   */
  public QuorumGuard(Supplier<CompletableFuture<ClusterReport>> check, Ticker ticker, Timer timer) {
    this.check = check;
    this.ticker = ticker;
    this.pause = new Delay(timer, Duration.ofMillis(300));
  }

  @Override
  public CompletableFuture<Void> requireQuorum(List<String> voters, Set<String> joining) {
    Function<AppendingMembers, Optional<String>> objection =
        members ->
            members.lackOfMajority(voters, joining).or(() -> members.lackOfSuccessor(voters));
    return checkUntil(members -> objection.apply(members).isEmpty())
        .thenAccept(members -> {
          // One slow voter that the quorum needs fails every member's check.
          if (!members.hasSlowMajority(voters, joining)) {
            objection.apply(members).ifPresent(QuorumGuard::reject);
          }
        });
  }

  @Override
  public CompletableFuture<List<String>> successors(List<String> voters) {
    return checkUntil(
            members -> !members.isServing() || members.lackOfMajority(voters, Set.of()).isEmpty())
        .thenApply(members -> {
          members.lossInNewTerm(voters).ifPresent(QuorumGuard::reject);
          if (!members.isServing()) {
            return voters;
          }
          members.lackOfMajority(voters, Set.of()).ifPresent(QuorumGuard::reject);
          return voters.stream().filter(members::contains).toList();
        });
  }

  /**
   * Fails if the cluster serves, but this member cannot append. Under a sick leader no member can,
   * and a transfer is the remedy. Also fails if the new term would stop this member or the quorum.
   */
  public CompletableFuture<Void> requireAbleToLead(String member) {
    Predicate<AppendingMembers> allowed = members -> members.contains(member) || members.isEmpty();
    // If the quorum would depend on slow voters, their stalls must have time to show.
    Predicate<AppendingMembers> conclusive =
        members -> members.isServing() || members.stoppingInNewTerm().isEmpty();
    return checkUntil(allowed.and(conclusive), ticker.nanos(), RETRY_LIMIT)
        .thenAccept(members -> {
          if (!allowed.test(members) && !members.isMerelySlow(member)) {
            reject(
                "member %s cannot lead now (%s): fix that, or choose another voter"
                    .formatted(member, members.problemOf(member)));
          }
          members
              .lossInNewTerm(members.voters())
              .or(() -> members.lossInNewTerm(List.of(member)))
              .ifPresent(QuorumGuard::reject);
        });
  }

  /** Returns the first check that passes, or else the last one. */
  private CompletableFuture<AppendingMembers> checkUntil(Predicate<AppendingMembers> passes) {
    return checkUntil(passes, ticker.nanos(), OUTAGE_LIMIT);
  }

  private CompletableFuture<AppendingMembers> checkUntil(
      Predicate<AppendingMembers> passes, long startNanos, Duration outageLimit) {
    return check
        .get()
        .thenApply(AppendingMembers::new)
        .thenCompose(members -> {
          Duration limit = members.isServing() ? RETRY_LIMIT : outageLimit;
          return passes.test(members) || ticker.nanos() - startNanos >= limit.toNanos()
              ? CompletableFuture.completedFuture(members)
              : pause.then(() -> checkUntil(passes, startNanos, outageLimit));
        });
  }

  private static void reject(String why) {
    throw new ProposeException(why, true, null);
  }
}
