package io.leasehold.singleton;

import static java.util.Objects.requireNonNull;
import static java.util.concurrent.CompletableFuture.completedStage;

import io.leasehold.Checkpoint;
import io.leasehold.InvalidLeaseArgumentException;
import io.leasehold.Lease;
import io.leasehold.LeaseIndeterminateException;
import io.leasehold.LeaseInspector;
import io.leasehold.LeaseProvider;
import io.leasehold.LeaseSettings;
import io.leasehold.SavedCheckpoint;
import io.leasehold.internal.concurrent.Futures;
import io.leasehold.internal.job.BriefHold;
import io.leasehold.internal.job.JobRecord;
import io.leasehold.internal.job.PauseSwitch;
import io.leasehold.internal.text.Quoted;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Function;

/**
 * One operator's pause or resume of some jobs. It first stores each job's {@link PauseSwitch}, and
 * then waits until the records confirm them. If a job has no holder, it takes the job's lease, and
 * saves that confirmation itself.
 */
final class JobPauses {

  /** The number of jobs that are changed concurrently. Each takes up to two leases. */
  private static final int LANES = 256;

  /** Outlasts the usual lease of a holder that has crashed. */
  private static final Duration PATIENCE = Duration.ofSeconds(15);

  private static final Duration FIRST_WAIT = Duration.ofMillis(25);
  private static final int DOUBLINGS_MAX = 5;

  /** Ends the wait on a clock that does not advance. */
  private static final int ROUNDS_MAX = 25;

  private final LeaseProvider leases;
  private final InstantSource clock;
  private final PauseSwitch wanted;
  private final Set<String> changed = ConcurrentHashMap.newKeySet();

  /**
   * The jobs with a request that could make an instance of release 16 replace the paused record.
   */
  private final Set<String> removals = ConcurrentHashMap.newKeySet();

  private final Map<String, PauseSwitch> unconfirmed = new ConcurrentHashMap<>();
  private final Map<String, String> failed = new ConcurrentSkipListMap<>(LeaseInspector.NAME_ORDER);

  JobPauses(LeaseProvider leases, InstantSource clock, boolean paused, String by) {
    this.leases = leases;
    this.clock = clock;
    this.wanted = new PauseSwitch(paused, clock.instant(), by, 0);
  }

  CompletionStage<Boolean> change(String job) {
    return store(job)
        .thenCompose(_ -> confirmAll(clock.instant().plus(PATIENCE), 0))
        .thenApply(_ -> {
          String failure = failed.get(job);
          if (failure != null) {
            throw new LeaseIndeterminateException(failure);
          }
          return changed.contains(job);
        });
  }

  CompletionStage<Jobs.Changes> changeAll(List<String> jobs) {
    return inLanes(jobs, job -> store(job).exceptionally(failure -> noteRejection(job, failure)))
        .thenCompose(_ -> confirmAll(clock.instant().plus(PATIENCE), 0))
        .thenApply(_ -> {
          List<String> done = jobs.stream().filter(job -> !failed.containsKey(job)).toList();
          return new Jobs.Changes(
              done.stream().filter(changed::contains).toList(),
              done.stream().filter(job -> !changed.contains(job)).toList(),
              failed);
        });
  }

  /** Any other failure, such as a missing right or an outage, concerns all jobs. */
  private boolean noteRejection(String job, Throwable failure) {
    if (!(Futures.unwrap(failure) instanceof InvalidLeaseArgumentException rejection)) {
      throw new CompletionException(Futures.unwrap(failure));
    }
    failed.put(job, String.valueOf(rejection.getMessage()));
    return false;
  }

  private String whyUnconfirmed(String job) {
    return "job %s has not confirmed the %s, which stays pending: its holder is unreachable or of an earlier release, %s; stop its instances of earlier releases, or start one of this release, and repeat the command"
        .formatted(
            Quoted.text(job),
            wanted.paused() ? "pause" : "resume",
            wanted.paused() ? "and may start ticks" : "or no instance has run since a restore");
  }

  private CompletionStage<Boolean> store(String name) {
    return StoredJob.exclusively(
        leases,
        name,
        job -> {
          var _ = job.knownRecord();
          if (!wanted.paused() && !job.hasPause()) {
            return completedStage(true);
          }
          job.pause().ifPresent(job::rejectIfForeign);
          if (wanted.paused() && job.removal().isPresent()) {
            removals.add(name);
          }
          Optional<PauseSwitch> same =
              job.pauseSwitch().filter(it -> it.paused() == wanted.paused());
          same.ifPresent(it -> unconfirmed.put(name, it));
          return same.isPresent() ? completedStage(true) : save(name);
        });
  }

  private CompletionStage<Boolean> save(String job) {
    Lease lease = leases.lease(StoredJob.operatorSettings(PauseSwitch.leaseOf(job)));
    return BriefHold.of(
            lease,
            StoredJob.WAIT,
            slot -> {
              long token = lease.fencingToken().orElse(0);
              unconfirmed.put(
                  job, new PauseSwitch(wanted.paused(), wanted.at(), wanted.by(), token));
              return slot.saveAsync(wanted.text()).thenApply(_ -> true);
            })
        .thenApply(saved -> {
          if (!saved) {
            throw StoredJob.busy(lease);
          }
          return changed.add(job);
        });
  }

  /** In each round, one job waits in the queue of its lease. That needs no timer. */
  private CompletionStage<Boolean> confirmAll(Instant deadline, int round) {
    List<String> jobs = List.copyOf(unconfirmed.keySet());
    if (jobs.isEmpty() || round == ROUNDS_MAX || (round > 0 && clock.instant().isAfter(deadline))) {
      jobs.forEach(job -> failed.put(job, whyUnconfirmed(job)));
      return completedStage(true);
    }
    Duration wait = FIRST_WAIT.multipliedBy(1L << Math.min(round, DOUBLINGS_MAX));
    return inLanes(jobs, job -> confirm(job, job.equals(jobs.getFirst()) ? wait : Duration.ZERO))
        .thenCompose(_ -> confirmAll(deadline, round + 1));
  }

  private CompletionStage<Boolean> confirm(String job, Duration wait) {
    LeaseSettings settings =
        StoredJob.operatorSettings(job).withValue(JobRecord.LEASE_VALUE).withAcquireRetries(1);
    CompletionStage<Boolean> ready =
        removals.contains(job)
            ? StoredJob.exclusively(leases, job, this::hideRemovalFromSuccessors)
            : completedStage(true);
    return ready
        .thenCompose(_ -> isDecided(job))
        .thenCompose(decided ->
            decided
                ? completedStage(true)
                : BriefHold.of(leases.lease(settings), wait, record -> applySwitch(job, record))
                    .thenCompose(_ -> isDecided(job)));
  }

  private CompletionStage<Boolean> isDecided(String job) {
    PauseSwitch own = requireNonNull(unconfirmed.get(job));
    LeaseInspector store = leases.inspector();
    return store
        .findCheckpoint(job)
        .thenApply(saved -> saved.flatMap(it -> JobRecord.parse(it.text())))
        .thenCompose(record ->
            record.filter(own::isConfirmedBy).isPresent() && !removals.contains(job)
                ? completedStage(true)
                : store
                    .findCheckpoint(PauseSwitch.leaseOf(job))
                    .thenApply(current -> noteIfOvertaken(job, own, record, current)))
        .thenApply(decided -> decided && unconfirmed.remove(job, own));
  }

  private boolean noteIfOvertaken(
      String job, PauseSwitch own, Optional<JobRecord> record, Optional<SavedCheckpoint> current) {
    boolean overtaken =
        record.isEmpty() || current.filter(it -> it.fencingToken() == own.token()).isEmpty();
    if (overtaken) {
      failed.put(
          job,
          "job %s was paused, resumed or removed by someone else meanwhile; list the jobs to see its state"
              .formatted(Quoted.text(job)));
    }
    return overtaken;
  }

  /** Excludes other operators, so that the switch is still the latest one at the save. */
  private CompletionStage<Boolean> applySwitch(String name, Checkpoint slot) {
    return StoredJob.exclusively(
        leases,
        name,
        job -> {
          JobRecord record = job.record().orElse(null);
          PauseSwitch current = job.pauseSwitch().orElse(null);
          if (record == null || current == null) {
            return completedStage(false);
          }
          JobRecord next = current.applyTo(record, job.saved().orElseThrow().restored());
          return job.hideRemoval()
              .thenCompose(
                  _ -> next.equals(record) ? completedStage(null) : slot.saveAsync(next.text()))
              .thenApply(_ -> removals.remove(name));
        });
  }

  /**
   * Only while a holder that has saved a paused record keeps the lease can no instance of release
   * 16 have read the request.
   */
  private CompletionStage<Boolean> hideRemovalFromSuccessors(StoredJob job) {
    CompletionStage<Boolean> hidden =
        job.removal().isEmpty() || job.record().map(JobRecord::pause).isEmpty()
            ? completedStage(job.removal().isEmpty())
            : isHeldBySaver(job)
                .thenCompose(held ->
                    held
                        ? job.hideRemoval().thenCompose(_ -> isHeldBySaver(job))
                        : completedStage(false));
    return hidden.thenApply(it -> it && removals.remove(job.name()));
  }

  private CompletionStage<Boolean> isHeldBySaver(StoredJob job) {
    long saver = job.saved().orElseThrow().fencingToken();
    return leases
        .inspector()
        .find(job.name())
        .thenApply(holder -> holder.filter(it -> it.fencingToken() == saver).isPresent());
  }

  /** A failure ends its lane. */
  private static CompletionStage<?> inLanes(
      List<String> jobs, Function<String, CompletionStage<Boolean>> action) {
    List<CompletionStage<Boolean>> lanes = new ArrayList<>();
    for (int first = 0; first < Math.min(LANES, jobs.size()); first++) {
      CompletionStage<Boolean> lane = completedStage(true);
      for (int i = first; i < jobs.size(); i += LANES) {
        String job = jobs.get(i);
        lane = lane.thenCompose(_ -> action.apply(job));
      }
      lanes.add(lane);
    }
    return Futures.allOf(lanes.stream());
  }
}
