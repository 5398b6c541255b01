package io.leasehold.server.run;

import io.leasehold.Lease;
import io.leasehold.LeaseDeniedException;
import io.leasehold.LeaseLost;
import io.leasehold.LeaseSettings;
import io.leasehold.Subscription;
import io.leasehold.internal.concurrent.Futures;
import io.leasehold.internal.concurrent.Threads;
import io.leasehold.internal.text.DurationFormat;
import io.leasehold.internal.text.Quoted;
import io.leasehold.raft.RemoteLeases;
import io.leasehold.raft.RemoteLeasesConfig;
import io.leasehold.server.run.Claim.Grant;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Acquires a lease, runs a command, and releases the lease once all its processes are gone. */
public final class GuardedCommand {

  private static final int NOT_ACQUIRED = 75;
  private static final int LOST = 76;
  private static final int CUT_SHORT = 124; // as in timeout(1)
  private static final int NOT_EXECUTABLE = 126;
  private static final int NOT_FOUND = 127;

  private static final Duration RETRY_DELAY = Duration.ofSeconds(1);
  private static final int FAILURES_BEFORE_REPORT = 2;
  private static final int JOBS_NAMED_MAX = 5;

  private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(20);
  private static final long WAIT_POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(100);
  private static final int POLLS_PER_TRACK = 25;

  /** Java reports the errno of a failed exec only in the message. */
  private static final Pattern ENOENT = Pattern.compile("error(=|: )2\\b");

  private final List<String> command;
  private final Duration killAfter;
  private final int conflictExitCode;
  private final Consumer<String> messages;
  private final OptionalInt permits;
  private final Duration atLeast;
  private final Optional<TickClaim.Period> oncePer;

  /**
   * Creates a command that exits 75 whenever the lease is not acquired.
   *
   * @param killAfter the time for background jobs after the command's exit, and the time between
   *     the first signal and SIGKILL while the lease is held
   * @param messages receives one line for each problem
   */
  public GuardedCommand(List<String> command, Duration killAfter, Consumer<String> messages) {
    this(command, killAfter, NOT_ACQUIRED, messages);
  }

  /** Creates a command with a separate exit code for a lease that another owner holds. */
  public GuardedCommand(
      List<String> command, Duration killAfter, int conflictExitCode, Consumer<String> messages) {
    this(
        command,
        killAfter,
        conflictExitCode,
        messages,
        OptionalInt.empty(),
        Duration.ZERO,
        Optional.empty());
  }

  private GuardedCommand(
      List<String> command,
      Duration killAfter,
      int conflictExitCode,
      Consumer<String> messages,
      OptionalInt permits,
      Duration atLeast,
      Optional<TickClaim.Period> oncePer) {
    this.command = List.copyOf(command);
    this.killAfter = killAfter;
    this.conflictExitCode = conflictExitCode;
    this.messages = messages;
    this.permits = permits;
    this.atLeast = atLeast;
    this.oncePer = oncePer;
  }

  /**
   * Returns a command that holds a permit of a {@link io.leasehold.lock.LeaseSemaphore} instead of
   * the lease. Running it throws if the semaphore rejects the count or the settings.
   */
  public GuardedCommand withPermits(int count) {
    return new GuardedCommand(
        command, killAfter, conflictExitCode, messages, OptionalInt.of(count), atLeast, oncePer);
  }

  /**
   * Returns a command that keeps its lease or permit for this long after the grant, however soon
   * its processes end. Running it blocks until then, and raises a shorter TTL to this duration.
   *
   * @param duration from zero, which has no effect, to the maximum TTL
   */
  public GuardedCommand withAtLeast(Duration duration) {
    return new GuardedCommand(
        command, killAfter, conflictExitCode, messages, permits, duration, oncePer);
  }

  /**
   * Returns a command that runs only if no other has claimed the period. Running it throws if the
   * lease's name or owner leaves no room for the suffix of the claim.
   *
   * @param period from a second to the maximum TTL
   * @param started the wall clock at this run's start, which selects the period
   */
  public GuardedCommand withOncePer(Duration period, Instant started) {
    return new GuardedCommand(
        command,
        killAfter,
        conflictExitCode,
        messages,
        permits,
        atLeast,
        Optional.of(new TickClaim.Period(period, started)));
  }

  /**
   * Returns the exit code. Leaves the JVM's signals alone; if the JVM exits first, the command is
   * killed and the lease expires.
   */
  public int run(RemoteLeasesConfig config, LeaseSettings settings, Duration maxWait) {
    return run(config, settings, maxWait, Wrapper.inSharedJvm());
  }

  /**
   * Like {@link #run}, but gives the JVM's signals, stdout and inherited descriptors to the
   * command. The caller must then exit with the returned code.
   */
  public int runAsMain(RemoteLeasesConfig config, LeaseSettings settings, Duration maxWait) {
    Wrapper wrapper = Wrapper.takeOverJvm();
    int exitCode = run(config, settings, maxWait, wrapper);
    return wrapper.signals().exitSignal().map(Signal::exitCode).orElse(exitCode);
  }

  private int run(
      RemoteLeasesConfig config, LeaseSettings settings, Duration maxWait, Wrapper wrapper) {
    ProcessTree.orphanWarning().ifPresent(messages);
    // Widen the margin by the grace period between SIGTERM and SIGKILL, so that the usual margin
    // stays reserved for clock drift. More frequent renewals make up for the earlier deadline.
    try (RemoteLeases leases =
        RemoteLeases.connect(config.withMargin(config.margin() + Supervisor.LOSS_GRACE))) {
      Duration ttl = MinimumHold.ttlFor(atLeast, settings.ttl());
      LeaseSettings renewed = settings.withTtl(ttl).withRenewalInterval(ttl.dividedBy(5));
      Claim claim =
          permits.isPresent()
              ? new PermitClaim(leases, renewed, permits.getAsInt())
              : new LeaseClaim(leases, renewed);
      Executor retries = Threads.after(RETRY_DELAY, "tick-retry");
      Optional<TickClaim> tick =
          oncePer.map(it -> new TickClaim(leases, settings, it, InstantSource.system(), retries));
      Duration wait = tick.map(it -> it.limit(maxWait)).orElse(maxWait);
      Duration patience = tick.isPresent() ? config.requestTimeout() : Duration.ZERO;
      return runIfAcquired(claim, acquire(claim, wait, patience, wrapper.signals()), tick, wrapper);
    }
  }

  private int runIfAcquired(
      Claim claim,
      CompletableFuture<Optional<Grant>> acquired,
      Optional<TickClaim> tick,
      Wrapper wrapper) {
    Signals signals = wrapper.signals();
    MinimumHold hold = new MinimumHold(atLeast);
    int exitCode = NOT_ACQUIRED;
    if (!signals.isCancelled() && !acquired.isCompletedExceptionally()) {
      exitCode =
          acquired
              .join()
              .map(grant ->
                  tick.isPresent()
                      ? runTick(claim, grant, tick.get(), wrapper)
                      : runHolding(claim, grant, "", hold::enforce, wrapper))
              .orElseGet(() -> reportConflict(claim, signals));
    }
    await(hold.end(), signals);
    // The close waits for this release. After an exception, the job may still be running, so the
    // close leaves the lease to expire.
    var _ = acquired.thenAccept(grant -> grant.ifPresent(held -> hold.giveUp(held.lease())));
    return exitCode;
  }

  /**
   * Retries failures while the wait lasts, so that an outage does not end a waiting process.
   *
   * @param patience the time in which failures are retried silently, even after the wait
   * @return the last attempt, which is complete unless a signal has cancelled the run
   */
  private CompletableFuture<Optional<Grant>> acquire(
      Claim claim, Duration maxWait, Duration patience, Signals signals) {
    long startNanos = System.nanoTime();
    Duration left = maxWait;
    int failures = 0;
    while (!signals.isCancelled()) {
      CompletableFuture<Optional<Grant>> attempt = claim.acquire(left).toCompletableFuture();
      await(attempt, signals);
      if (signals.isCancelled() || !attempt.isCompletedExceptionally()) {
        return attempt;
      }
      Throwable failure = attempt.handle((_, thrown) -> thrown).join();
      String cause = causeOf(failure);
      Duration spent = RETRY_DELAY.plusNanos(System.nanoTime() - startNanos);
      boolean patient = spent.compareTo(patience) < 0;
      boolean waiting = spent.compareTo(maxWait) <= 0;
      left = waiting ? maxWait.minus(spent) : Duration.ZERO;
      if (!(waiting || patient) || Futures.unwrap(failure) instanceof LeaseDeniedException) {
        report(claim, "was not acquired: " + cause);
        return attempt;
      }
      if (!patient && ++failures == FAILURES_BEFORE_REPORT) {
        report(claim, "was not acquired yet, retrying: " + cause);
      }
      await(
          new CompletableFuture<>()
              .completeOnTimeout(true, RETRY_DELAY.toNanos(), TimeUnit.NANOSECONDS),
          signals);
    }
    return CompletableFuture.failedFuture(new CancellationException());
  }

  /**
   * A wait can also run out during an outage, so a conflict counts only if the cluster responds.
   */
  private int reportConflict(Claim claim, Signals signals) {
    CompletableFuture<String> conflict = claim.describeConflict().toCompletableFuture();
    await(conflict, signals);
    if (signals.isCancelled()) {
      return NOT_ACQUIRED;
    }
    try {
      String holders = conflict.join();
      if (!atLeast.isZero() || oncePer.isPresent()) {
        return skip(claim, holders);
      }
      report(claim, holders + "; try again later, or raise --wait");
      return conflictExitCode;
    } catch (CompletionException e) {
      report(claim, "was not acquired, and its holder is unknown: " + causeOf(e));
      return NOT_ACQUIRED;
    }
  }

  private int skip(Claim claim, String reason) {
    if (conflictExitCode != 0) {
      // Otherwise the skip is an expected success, and cron would mail any output.
      report(claim, reason + "; the command was skipped");
    }
    return conflictExitCode;
  }

  /** Waits until the future completes or a signal cancels the run. */
  private static void await(CompletableFuture<?> future, Signals signals) {
    Thread waiter = Thread.currentThread();
    var _ = future.whenComplete((_, _) -> LockSupport.unpark(waiter));
    while (!future.isDone() && !signals.isCancelled()) {
      Wrapper.reapOrphans();
      LockSupport.parkNanos(WAIT_POLL_NANOS);
    }
  }

  private int runTick(Claim claim, Grant grant, TickClaim tick, Wrapper wrapper) {
    Signals signals = wrapper.signals();
    CompletableFuture<Boolean> claimed = tick.acquire(grant.lease()::checkAlive);
    await(claimed, signals);
    if (signals.isCancelled()) {
      tick.release();
      return NOT_ACQUIRED;
    }
    try {
      if (!claimed.join()) {
        return skip(claim, "was already used for the tick of " + tick.time());
      }
    } catch (CompletionException e) {
      report(claim, "was acquired, but not its tick of " + tick.time() + ": " + causeOf(e));
      return NOT_ACQUIRED;
    }
    AtomicBoolean started = new AtomicBoolean();
    String lostTick = "; the tick of " + tick.time() + " is not repeated";
    int exitCode = runHolding(claim, grant, lostTick, _ -> started.set(true), wrapper);
    if (!started.get()) {
      tick.release();
    } else {
      signals
          .exitSignal()
          .ifPresent(signal -> {
            String event = "SIG" + signal.name() + " arrived during the command of ";
            messages.accept(event + claim.subject() + lostTick);
          });
    }
    return exitCode;
  }

  /** Runs the command. {@code afterLoss} ends the message that reports a lost lease. */
  int runHolding(
      Claim claim,
      Grant grant,
      String afterLoss,
      Consumer<CompletableFuture<LeaseLost>> onStart,
      Wrapper wrapper) {
    Lease lease = grant.lease();
    CompletableFuture<LeaseLost> loss = new CompletableFuture<>();
    Subscription _ = lease.onLost(loss::complete);
    OptionalLong token = lease.fencingToken();
    if (token.isEmpty()) {
      return reportLossBeforeStart(claim);
    }
    ProcessBuilder builder =
        new ProcessBuilder(command).inheritIO().redirectOutput(wrapper.stdout());
    builder.environment().put("LEASEHOLD_FENCING_TOKEN", Long.toString(token.getAsLong()));
    builder.environment().putAll(grant.variables());
    try (Signals.Relay relay = wrapper.signals().openRelay();
        ProcessTree tree =
            ProcessTree.start(
                builder, wrapper.prefix(), () -> Supervisor.timeLeft(lease), messages)) {
      onStart.accept(loss);
      relay.catchSuspension();
      Supervisor supervisor = new Supervisor(lease, tree, System::nanoTime, killAfter);
      Supervisor.State end = supervise(supervisor, tree, relay, loss);
      if (end != Supervisor.State.LOST && !tree.wasKilledByWatchdog()) {
        return end == Supervisor.State.CUT_SHORT
            ? reportCutShort(supervisor.overdueJobs(), tree.exitCode())
            : tree.exitCode();
      }
      // Reported last, because a write to a full stderr pipe blocks.
      String reason =
          loss.thenApply(LeaseLost::message)
              .completeOnTimeout("The local deadline passed", 1, TimeUnit.SECONDS)
              .join();
      report(claim, "was lost, so the command was stopped: " + reason + afterLoss);
      return LOST;
    } catch (ProcessTree.TooLateException _) {
      return reportLossBeforeStart(claim);
    } catch (IOException e) {
      messages.accept("cannot start " + Quoted.text(command.getFirst()) + ": " + causeOf(e));
      return ENOENT.matcher(causeOf(e)).find() ? NOT_FOUND : NOT_EXECUTABLE;
    }
  }

  private int reportCutShort(List<String> jobs, int exitCode) {
    String named = jobs.stream().limit(JOBS_NAMED_MAX).collect(Collectors.joining(", "));
    String more =
        jobs.size() > JOBS_NAMED_MAX ? " and " + (jobs.size() - JOBS_NAMED_MAX) + " more" : "";
    messages.accept(
        ("stopped background jobs that were still running %s after the command exited%s; if a job"
                + " must finish, `wait` for it in the shell that starts it, or raise --kill-after;"
                + " otherwise kill that process itself, not only its parent%s")
            .formatted(
                DurationFormat.compact(killAfter),
                jobs.isEmpty() ? "" : ": " + named + more,
                // Only /proc shows that a process has left the session.
                ProcFs.isAvailable() ? ", or start it with `setsid`" : ""));
    return exitCode == 0 ? CUT_SHORT : exitCode;
  }

  private int reportLossBeforeStart(Claim claim) {
    report(claim, "was lost before the command started; try again, or raise --ttl");
    return NOT_ACQUIRED;
  }

  private Supervisor.State supervise(
      Supervisor supervisor,
      ProcessTree tree,
      Signals.Relay relay,
      CompletableFuture<LeaseLost> loss) {
    CompletableFuture<Void> _ = loss.thenAccept(lost -> supervisor.lost(lost.reason()));
    for (long polls = 1; ; polls++) {
      tree.poll();
      Supervisor.State state = supervisor.poll(relay.relayTo(tree));
      if (state != Supervisor.State.RUNNING) {
        return state;
      }
      if (polls % POLLS_PER_TRACK == 0) {
        tree.track();
        Wrapper.reapOrphans();
      }
      LockSupport.parkNanos(POLL_NANOS);
    }
  }

  private void report(Claim claim, String problem) {
    messages.accept(claim.subject() + " " + problem);
  }

  private static String causeOf(Throwable e) {
    return String.valueOf(Objects.requireNonNullElse(e.getCause(), e).getMessage());
  }
}
