package io.leasehold.internal.job;

import static java.util.Objects.requireNonNull;

import io.leasehold.Checkpoint;
import io.leasehold.Lease;
import io.leasehold.LeaseLimits;
import io.leasehold.LeaseNotHeldException;
import io.leasehold.LeaseProvider;
import io.leasehold.LeaseSettings;
import io.leasehold.LeaseUnavailableException;
import io.leasehold.SavedCheckpoint;
import io.leasehold.internal.concurrent.EventQueue;
import io.leasehold.internal.provider.Arguments;
import io.leasehold.internal.provider.RandomIds;
import io.leasehold.internal.text.Quoted;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * One attempt's access to its job's position, which is the checkpoint of {@link #leaseOf
 * NAME/position}. The first call acquires that lease, and {@link #close} releases it. Thread-safe.
 *
 * <p>A grant is used only if the attempt is current <em>after</em> it. Every successor then reads
 * under a later grant, after which the store accepts no save of this one.
 */
public final class JobPosition implements Checkpoint {

  /** Outlasts the grant of a predecessor that has crashed. */
  private static final int WAIT_TTLS = 2;

  private final LeaseProvider provider;
  private final LeaseSettings job;
  private final long jobToken;
  private final BooleanSupplier holdsJob;

  /** Completes once the latest call is sent or has failed, which keeps the calls in order. */
  private final AtomicReference<CompletableFuture<Boolean>> latestCall =
      new AtomicReference<>(CompletableFuture.completedFuture(true));

  /** Sends the waiting calls in a loop. Nested, a long queue would overflow the stack. */
  private final EventQueue turns = new EventQueue();

  private volatile @Nullable Lease lease;
  private volatile @Nullable Checkpoint granted;
  private volatile boolean finished;
  private volatile boolean closed;

  public JobPosition(
      LeaseProvider provider, LeaseSettings job, long jobToken, BooleanSupplier holdsJob) {
    this.provider = provider;
    this.job = job;
    this.jobToken = jobToken;
    this.holdsJob = holdsJob;
  }

  public static String leaseOf(String job) {
    return job + "/position";
  }

  @Override
  public CompletionStage<Optional<SavedCheckpoint>> readAsync() {
    return send(Checkpoint::readAsync);
  }

  @Override
  public CompletionStage<Void> saveAsync(String text) {
    Arguments.check("text", LeaseLimits.faultInCheckpoint(text));
    return send(it -> it.saveAsync(text));
  }

  @Override
  public CompletionStage<Void> deleteAsync() {
    return send(Checkpoint::deleteAsync);
  }

  private <T> CompletionStage<T> send(Function<Checkpoint, CompletionStage<T>> call) {
    if (finished) {
      return CompletableFuture.failedStage(notHeld());
    }
    CompletableFuture<Boolean> sent = new CompletableFuture<>();
    CompletableFuture<Boolean> mayAnswer = new CompletableFuture<>();
    CompletableFuture<CompletionStage<T>> made =
        latestCall.getAndSet(sent).thenCompose(_ -> grant()).thenApply(call);
    Runnable passTurn =
        () -> {
          // Deferred, because the task's callback may wait for a later call.
          turns.defer(() -> mayAnswer.complete(true));
          sent.complete(true);
        };
    var _ = made.whenComplete((_, _) -> turns.execute(passTurn));
    return mayAnswer.thenCompose(_ -> made).thenCompose(Function.identity());
  }

  private CompletionStage<Checkpoint> grant() {
    checkCurrent(true);
    Checkpoint known = granted;
    if (known != null) {
      return CompletableFuture.completedStage(known);
    }
    if (finished) {
      throw notHeld(); // The acquire has failed, and another would delay the attempt's end.
    }
    // Attempts with one owner would share a grant.
    String owner = "attempt-" + Long.toHexString(RandomIds.SHARED.nextLong());
    Lease next = provider.lease(LeaseSettings.of(leaseOf(job.name()), owner, job.ttl()));
    lease = next;
    return next.acquire(job.ttl().multipliedBy(WAIT_TTLS))
        .thenCompose(_ -> verify(next))
        .whenComplete((verified, failure) -> {
          granted = verified;
          if (failure != null) {
            var _ = next.release();
          }
        });
  }

  private CompletionStage<Checkpoint> verify(Lease acquired) {
    checkCurrent(true);
    long token =
        acquired
            .fencingToken()
            .orElseThrow(() ->
                new LeaseUnavailableException(
                    "lease %s, which guards the job's position, has another holder; rename other work that uses it, or revoke it"
                        .formatted(Quoted.text(acquired.settings().name()))));
    return provider
        .inspector()
        .find(job.name())
        .thenCombine(
            acquired.checkpoint(token).readAsync(),
            (holder, saved) -> {
              if (saved.filter(it -> it.text().startsWith(JobRecord.TAG)).isPresent()) {
                throw new IllegalStateException(
                    "The checkpoint of %s is another job's record, and not this job's position; rename one of the jobs"
                        .formatted(Quoted.text(acquired.settings().name())));
              }
              checkCurrent(holder.filter(it -> it.fencingToken() == jobToken).isPresent());
              return acquired.checkpoint(token);
            });
  }

  private void checkCurrent(boolean inStore) {
    if (closed || !inStore || !holdsJob.getAsBoolean()) {
      throw notHeld();
    }
  }

  private LeaseNotHeldException notHeld() {
    return new LeaseNotHeldException(
        "this attempt of job %s has ended or lost its lease, and so its position; let the task end"
            .formatted(Quoted.text(job.name())));
  }

  /**
   * Rejects further calls, and returns whether the earlier ones are sent. Until then the attempt
   * must not end, so that a save which its task has not awaited precedes the next attempt's read.
   *
   * @param wake runs once they are
   */
  public boolean finish(Runnable wake) {
    boolean first = !finished;
    finished = true;
    CompletableFuture<Boolean> latest = requireNonNull(latestCall.get());
    boolean sent = latest.isDone();
    if (first && !sent) {
      var _ = latest.thenRun(wake);
    }
    return sent;
  }

  /** Calls that are already sent precede the release. The provider retries a failed release. */
  public void close() {
    closed = true;
    Lease held = lease;
    if (held != null) {
      var _ = held.release();
    }
  }
}
