package io.leasehold.store.member.replica;

import io.leasehold.InvalidLeaseArgumentException;
import io.leasehold.store.Member;
import io.leasehold.store.config.StoreConfig;
import io.leasehold.store.member.membership.MembershipChange;
import io.leasehold.store.member.peers.Delay;
import io.leasehold.store.member.peers.Roster;
import io.leasehold.store.member.port.admin.QuorumGuard;
import io.leasehold.store.member.ratis.LocalServer;
import io.leasehold.store.member.ratis.Proposer;
import io.leasehold.store.member.ratis.ReportedRole;
import io.leasehold.store.protocol.ProposeException;
import io.leasehold.time.Ticker;
import io.leasehold.time.Timer;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** Carries out leadership transfers for operators. Thread-safe. */
final class Operations implements MembershipChange.Leading {

  private static final Duration ANSWER_LIMIT = Duration.ofSeconds(1);
  private static final Duration PAUSE = Duration.ofMillis(50);

  private final StoreConfig config;
  private final LocalServer local;
  private final Roster roster;
  private final Proposer proposer;
  private final QuorumGuard guard;
  private final Ticker ticker;
  private final Timer timer;
  private final Delay pause;

  Operations(
      StoreConfig config,
      LocalServer local,
      Roster roster,
      Proposer proposer,
      QuorumGuard guard,
      Ticker ticker,
      Timer timer) {
    this.config = config;
    this.local = local;
    this.roster = roster;
    this.proposer = proposer;
    this.guard = guard;
    this.ticker = ticker;
    this.timer = timer;
    this.pause = new Delay(timer, PAUSE);
  }

  /** See {@link io.leasehold.store.protocol.LeaseStore#transferLeadership}. */
  @Override
  public CompletableFuture<Boolean> transferLeadership(String to) {
    List<String> ids = roster.voters().stream().map(Member::id).toList();
    if (!ids.contains(to)) {
      throw new InvalidLeaseArgumentException(
          "to", "must be one of the members %s: '%s'".formatted(ids, to));
    }
    Optional<String> leader =
        ReportedRole.of(config.nodeId(), local, config.electionTimeoutMax()).leader();
    if (leader.isEmpty()) {
      throw new ProposeException(
          "no leader is known, so leadership cannot be transferred: check that a majority of the members is running",
          true,
          null);
    }
    // Enough for an election that succeeds in the first round.
    Duration limit = config.electionTimeoutMax().multipliedBy(2).plusSeconds(1);
    if (leader.get().equals(to)) {
      return confirmed(to, ticker.nanos() + limit.toNanos());
    }
    return requireAnswer(to)
        .thenCompose(_ -> guard.requireAbleToLead(to))
        .thenCompose(_ -> {
          long untilNanos = ticker.nanos() + limit.toNanos();
          return transfer(to, untilNanos)
              .thenCompose(done ->
                  done ? confirmed(to, untilNanos) : CompletableFuture.completedFuture(false));
        });
  }

  /** Waits until an elected member is ready, because only then does it report that it leads. */
  private CompletableFuture<Boolean> confirmed(String member, long untilNanos) {
    CompletableFuture<Boolean> ready =
        member.equals(config.nodeId())
            ? CompletableFuture.completedFuture(local.acceptsBatches())
            : proposer.ask(member).handle((_, failure) -> failure == null);
    Timer.Cancellable limit = timer.schedule(ANSWER_LIMIT, () -> ready.complete(false));
    return ready.thenCompose(done -> {
      limit.cancel();
      return done || ticker.nanos() - untilNanos >= 0
          ? CompletableFuture.completedFuture(done)
          : pause.then(() -> confirmed(member, untilNanos));
    });
  }

  /** A leader rejects requests until its transfer ends, so the target is probed first. */
  private CompletableFuture<Void> requireAnswer(String member) {
    if (member.equals(config.nodeId())) {
      return CompletableFuture.completedFuture(null);
    }
    CompletableFuture<Void> answer = reach(member, ticker.nanos() + ANSWER_LIMIT.toNanos());
    Timer.Cancellable limit =
        timer.schedule(
            ANSWER_LIMIT.multipliedBy(2),
            () ->
                answer.completeExceptionally(
                    new ProposeException(
                        "member "
                            + member
                            + " does not respond: check that it is running and reachable",
                        true,
                        null)));
    var _ = answer.whenComplete((_, _) -> limit.cancel());
    return answer;
  }

  /** Retries, because a leader change fails pending requests. */
  private CompletableFuture<Void> reach(String member, long untilNanos) {
    return proposer
        .reach(member)
        .thenAccept(_ -> {})
        .exceptionallyCompose(failure ->
            ticker.nanos() - untilNanos >= 0
                ? CompletableFuture.failedFuture(failure)
                : pause.then(() -> reach(member, untilNanos)));
  }

  /** Retries, because a new leader may be unready or still unknown to this node. */
  private CompletableFuture<Boolean> transfer(String to, long untilNanos) {
    Optional<String> leader = local.leader();
    if (leader.equals(Optional.of(to))) {
      return CompletableFuture.completedFuture(true);
    }
    long left = untilNanos - ticker.nanos();
    if (left <= 0) {
      return CompletableFuture.completedFuture(false);
    }
    CompletableFuture<Boolean> attempt =
        leader
            .map(id -> ask(id, to, Duration.ofNanos(left)))
            .orElseGet(() -> CompletableFuture.completedFuture(false));
    return attempt.thenCompose(done ->
        done
            ? CompletableFuture.completedFuture(true)
            : pause.then(() -> transfer(to, untilNanos)));
  }

  private CompletableFuture<Boolean> ask(String leader, String to, Duration limit) {
    return roster
        .link(leader)
        .map(link -> link.admin().transfer(local.toTransfer(roster.peer(leader), to, limit)))
        .orElseGet(() -> transferHere(to, limit));
  }

  /** Ratis' own timeout starts only once the request has the server's monitor. */
  private CompletableFuture<Boolean> transferHere(String to, Duration limit) {
    CompletableFuture<Boolean> done = local.transfer(to, limit);
    Timer.Cancellable timeout = timer.schedule(limit, () -> done.complete(false));
    return done.whenComplete((_, _) -> timeout.cancel());
  }
}
