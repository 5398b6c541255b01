package io.leasehold.singleton;

import io.leasehold.LeaseStatus;
import io.leasehold.internal.time.Ticks;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/**
 * Finds the ticks that closed without a record before a grant began, since nobody may have reported
 * them. Records expire, so a missing one counts only if an older one is still live, or its tick has
 * just closed. Lease time pauses while the store is down, so the records survive an outage.
 */
final class MissedTicks {

  private static final Duration RETRY_DELAY_MIN = Duration.ofSeconds(1);

  private final JobPlan job;
  private final Schedule schedule;
  private final JobStatus status;
  private final Instant next;
  private final Runnable wake;

  /** Fails only if the store does. */
  private CompletableFuture<Optional<Tick>> firstMissed;

  private Instant retryAt = Instant.MIN;

  /**
   * Starts to read the records.
   *
   * @param next the time of the grant's first tick
   * @param wake runs after each read
   */
  MissedTicks(JobPlan job, JobStatus status, Instant next, Runnable wake) {
    this.job = job;
    this.schedule = job.schedule();
    this.status = status;
    this.next = next;
    this.wake = wake;
    this.firstMissed = read();
  }

  private CompletableFuture<Optional<Tick>> read() {
    retryAt = job.clock().instant().plus(RETRY_DELAY_MIN);
    CompletableFuture<Optional<Tick>> result =
        CompletableFuture.completedFuture(job.claims())
            .thenCompose(TickClaims::live)
            .thenCompose(claims ->
                CompletableFuture.completedFuture(claims)
                    .thenApply(this::firstUnrecorded)
                    .exceptionally(calendarFailure -> Optional.empty()));
    var _ = result.whenComplete((first, failure) -> wake.run());
    return result;
  }

  /** Repeats a read that has failed. The loop's periodic check ensures the call. */
  void retryIfDue() {
    if (firstMissed.isCompletedExceptionally() && !job.clock().instant().isBefore(retryAt)) {
      firstMissed = read();
    }
  }

  boolean awaitsResponse() {
    return !firstMissed.isDone();
  }

  boolean isKnown() {
    return firstMissed.isDone() && !firstMissed.isCompletedExceptionally();
  }

  /** Names the ticks for the log, if there are any. */
  Optional<String> describe() {
    return firstMissed
        .join()
        .filter(first -> first.time().isBefore(next))
        .map(first -> TickLog.ticks(first.time(), next, first.following().equals(next)));
  }

  private Optional<Tick> firstUnrecorded(List<LeaseStatus> claims) {
    Instant now = job.clock().instant();
    Stream<Tick> recorded = claims.stream().flatMap(claim -> tickOf(claim, now));
    Optional<Tick> latestDone =
        Stream.concat(recorded, Stream.ofNullable(status.unrecorded()))
            .filter(done -> done.time().isBefore(next)) // This grant may have recorded later ones.
            .max(Comparator.comparing(Tick::time));
    if (latestDone.isPresent()) {
      return latestDone.map(Tick::following).filter(next::isAfter).map(schedule::find);
    }
    // A tick that closed before this node started may precede the job's first deployment.
    Instant since = status.startedAt().orElse(now);
    return Optional.ofNullable(
        schedule.find(Collections.max(List.of(since, now.minus(Ticks.CLAIM_ALLOWANCE)))));
  }

  /** Omits a claim in its allowance for drift, in which it can outlive those of later ticks. */
  private Stream<Tick> tickOf(LeaseStatus claim, Instant now) {
    Instant earliest = now.minus(ScheduleChange.OWN_CLAIM_AGE_MAX);
    Instant latest = now.plus(Ticks.CLOCK_ALLOWANCE);
    return job.claims().numberOf(claim).stream()
        .filter(number -> claim.remaining().compareTo(claim.ttl().dividedBy(9)) > 0)
        .filter(number -> schedule.explainsClaim(number, claim.ttl(), earliest, latest))
        .mapToObj(schedule::tickOfClaim)
        .filter(tick -> claim.ttl().compareTo(longestClaim(tick)) <= 0);
  }

  /** A longer claim comes from a sparser calendar, which did not have the following ticks. */
  private Duration longestClaim(Tick tick) {
    return schedule.claimDuration(tick, tick.time().minus(Ticks.CLOCK_ALLOWANCE));
  }
}
