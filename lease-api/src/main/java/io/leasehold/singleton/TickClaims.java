package io.leasehold.singleton;

import io.leasehold.LeaseDeniedException;
import io.leasehold.LeaseProvider;
import io.leasehold.LeaseSettings;
import io.leasehold.LeaseStatus;
import io.leasehold.LeaseUnavailableException;
import io.leasehold.TimedLease;
import io.leasehold.internal.concurrent.Futures;
import io.leasehold.internal.job.JobRecord;
import io.leasehold.internal.job.Timetable;
import io.leasehold.internal.time.Ticks;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Shares a job with release 15, whose only memory of a tick is its {@linkplain Ticks claim}.
 *
 * <p>Until the cluster has checkpoints, a holder keeps its record in memory, and {@link #save}
 * makes the claims that release 15 would make. Every grant reads the live claims, and a holder that
 * finds no record derives one from them. Confined to the job's current loop.
 */
final class TickClaims {

  /** Well above the 103 claims of a job with the shortest period. */
  private static final int LISTED_MAX = 1_000;

  /** Most jobs have no claim. A member serves so short a page as a lookup, not as a listing. */
  private static final int LISTED_FIRST = 16;

  /** Lease time pauses while the store is down. Another period's numbers are further off. */
  private static final Duration OWN_CLAIM_AGE_MAX = Duration.ofDays(30);

  /** The 24 h of a timed lease, less its allowances for wrong clocks. */
  private static final Duration CLAIM_LIFE_MAX = Duration.ofHours(21);

  private final LeaseProvider provider;
  private final LeaseSettings job;
  private final Ticks ticks;
  private final Timetable schedule;
  private final boolean atLeastOnce;
  private @Nullable TimedLease latest;

  /** A tick that has succeeded here, until the store has responded to its claim. */
  private volatile @Nullable Instant unclaimed;

  TickClaims(
      LeaseProvider provider,
      LeaseSettings job,
      Ticks ticks,
      Timetable schedule,
      boolean atLeastOnce) {
    this.provider = provider;
    this.job = job;
    this.ticks = ticks;
    this.schedule = schedule;
    this.atLeastOnce = atLeastOnce;
  }

  /** Returns a handle for a claim. No request is sent. */
  static TimedLease named(LeaseProvider provider, String name, String owner) {
    return provider
        .timedLease(name, Ticks.claimOwner(owner))
        .orElseThrow(() ->
            new IllegalArgumentException(
                "A periodic singleton needs timed leases, which %s lacks; use the Raft or in-memory provider, and forward timedLease in a decorator"
                    .formatted(provider.getClass().getName())));
  }

  /** Lists the job's live claims; none if the provider cannot or may not list leases. */
  CompletionStage<List<LeaseStatus>> live() {
    String prefix = Ticks.claimPrefix(job.name());
    return CompletableFuture.completedFuture(provider)
        .thenCompose(it -> it.inspector().listPrefix(prefix, "", LISTED_FIRST))
        .thenCompose(first ->
            first.size() < LISTED_FIRST
                ? CompletableFuture.completedFuture(first)
                : provider.inspector().listPrefix(prefix, "", LISTED_MAX))
        .exceptionally(failure ->
            switch (Futures.unwrap(failure)) {
              case LeaseDeniedException _, UnsupportedOperationException _ -> List.of();
              default -> throw new CompletionException(failure);
            })
        .thenApply(leases ->
            leases.stream()
                .filter(it -> Ticks.isClaim(it.name(), it.owner()))
                .filter(it -> it.name().substring(prefix.length()).matches("-?\\d{1,12}"))
                .toList());
  }

  /** Returns the ticks that have one of the claims, and one whose claim an earlier grant owes. */
  List<Instant> doneTicks(List<LeaseStatus> claims, Instant now) {
    return Stream.concat(ticksOf(claims, now).stream(), Stream.ofNullable(unclaimed)).toList();
  }

  /** Returns the ticks of this schedule that have one of the claims, in order. */
  private List<Instant> ticksOf(List<LeaseStatus> claims, Instant now) {
    return claims.stream()
        .map(claim -> tickOf(claim, now))
        .filter(tick -> !tick.equals(Timetable.NEVER))
        .sorted()
        .toList();
  }

  private Instant tickOf(LeaseStatus claim, Instant now) {
    long number = Long.parseLong(claim.name().substring(claim.name().lastIndexOf('/') + 1));
    if (number < ticks.at(now.minus(OWN_CLAIM_AGE_MAX)) - 1
        || number > ticks.at(now.plus(Ticks.CLOCK_ALLOWANCE))) {
      return Timetable.NEVER;
    }
    Instant time = ticks.timeOf(number);
    return schedule.hasTick(time) ? time : Timetable.NEVER;
  }

  /**
   * Returns the time after which a successor of release 15 owes the ticks. An expired claim says
   * nothing, so without a live one that is only a tick which release 15 would still start.
   */
  Instant owedAfter(List<LeaseStatus> claims, Instant now) {
    // In its allowance for drift, a claim can outlive those of later ticks.
    List<LeaseStatus> young =
        claims.stream().filter(it -> it.remaining().compareTo(it.ttl().dividedBy(9)) > 0).toList();
    List<Instant> claimed = ticksOf(young, now);
    Instant after;
    if (!claimed.isEmpty()) {
      after = claimed.getLast().minusMillis(1);
    } else {
      Instant first = schedule.after(now.minus(latenessMax()));
      Instant tick = schedule.earliestOfLast(1, first, now);
      after = !tick.isAfter(now) && now.isBefore(closes(tick)) ? tick.minusMillis(1) : now;
    }
    for (LeaseStatus claim : claims) {
      if (!atLeastOnce && tickOf(claim, now).equals(Timetable.NEVER)) {
        // Another schedule may have run every tick that was due when it made this claim.
        Instant made = now.minus(claim.ttl()).plus(claim.remaining()).plus(Ticks.CLOCK_ALLOWANCE);
        after = Collections.max(List.of(after, Collections.min(List.of(made, now))));
      }
    }
    return after;
  }

  /** Returns whether a claim of the latest default tick that a record owes could be gone by now. */
  boolean mayHaveExpired(JobRecord record, Instant now) {
    Instant first = record.owedTick().orElse(Timetable.NEVER);
    if (atLeastOnce || !now.isAfter(first)) {
      return false;
    }
    Instant tick = schedule.earliestOfLast(1, first, now);
    return now.isAfter(claimedUntil(tick)) || now.isAfter(tick.plus(CLAIM_LIFE_MAX));
  }

  private Instant claimedUntil(Instant tick) {
    Instant following = schedule.after(tick);
    return schedule instanceof PeriodSchedule
        ? following
        : Collections.min(List.of(following, tick.plus(latenessMax())));
  }

  private Duration latenessMax() {
    return atLeastOnce ? CLAIM_LIFE_MAX : Duration.ofHours(1);
  }

  /** Returns when release 15 stops trying to start a tick. */
  private Instant closes(Instant tick) {
    Duration gap = Duration.between(tick, schedule.after(tick));
    return tick.plus(Collections.min(List.of(gap.dividedBy(atLeastOnce ? 1 : 2), latenessMax())));
  }

  /**
   * Stands in for the save of a record. By default a start claims its tick, and a start that is
   * taken back releases it. With {@code atLeastOnce}, a success claims its tick.
   *
   * @return completes with false if another instance has claimed a tick that must not repeat
   */
  CompletionStage<Boolean> save(@Nullable JobRecord before, JobRecord after, Instant now) {
    Instant ended = before == null || after.running() != null ? null : runningTick(before);
    Instant started = before != null && before.running() != null ? null : runningTick(after);
    Instant owed = unclaimed;
    if (!atLeastOnce && started != null) {
      return claim(started, now);
    } else if (atLeastOnce && ended != null && after.open() == null) {
      return claimSuccess(ended, now);
    } else if (owed != null && now.isBefore(closes(owed))) {
      return claimSuccess(owed, now);
    } else if (!atLeastOnce && ended != null && after.open() != null && latest != null) {
      return latest.release().thenApply(_ -> true);
    }
    return CompletableFuture.completedStage(true);
  }

  private static @Nullable Instant runningTick(JobRecord record) {
    return record.runningTick().orElse(null);
  }

  private CompletionStage<Boolean> claimSuccess(Instant tick, Instant now) {
    unclaimed = tick;
    return claim(tick, now)
        .thenApply(_ -> {
          unclaimed = null;
          return true;
        });
  }

  /** A start's refusal fails while the tick is open, because an unused claim is released. */
  private CompletionStage<Boolean> claim(Instant tick, Instant now) {
    Instant deadline =
        Collections.max(List.of(claimedUntil(tick), now)).plus(Ticks.CLAIM_ALLOWANCE);
    boolean open = !atLeastOnce && now.isBefore(closes(tick));
    TimedLease claim = named(provider, ticks.claimName(ticks.at(tick)), job.owner());
    latest = claim;
    return claim
        .acquire(Ticks.claimDuration(deadline, now))
        .thenApply(granted -> {
          if (!granted && open) {
            throw new LeaseUnavailableException("the tick of " + tick + " is already claimed");
          }
          return granted;
        });
  }
}
