package io.leasehold.store.protocol;

import io.leasehold.LeaseUnavailableException;
import io.leasehold.internal.concurrent.Futures;
import io.leasehold.internal.concurrent.LogQueue;
import io.leasehold.internal.job.JobRequest;
import io.leasehold.internal.text.Quoted;
import io.leasehold.store.core.Batch;
import io.leasehold.store.core.Command;
import io.leasehold.store.logging.QueuedLogger;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Logs one caller's administrative requests. A request's line is queued before the request is
 * executed, and is never dropped. No thread waits for the write, because requests arrive on event
 * loops and in batches with renewals; a {@linkplain #rejection backlog} rejects new requests
 * instead. Thread-safe.
 */
public final class AuditLog {

  private static final QueuedLogger LOG = QueuedLogger.audit();

  private final String node;
  private final String caller;

  /** The last batch with an audited command, so that its retries are not logged again. */
  private final AtomicReference<@Nullable Batch> logged = new AtomicReference<>();

  /**
   * Pending revocations that are already logged under an HTTP client's name. The audit logs of the
   * process and of its HTTP clients share this queue.
   */
  private final Queue<Command.Revoke> attributed;

  private AuditLog(String node, String caller) {
    this(node, caller, new ConcurrentLinkedQueue<>());
  }

  private AuditLog(String node, String caller, Queue<Command.Revoke> attributed) {
    this.attributed = attributed;
    this.node = node;
    this.caller = caller;
  }

  /** Returns the log for the application that embeds a member. */
  public static AuditLog ofProcess(String node) {
    return new AuditLog(node, "this process");
  }

  /** Returns the log for a remote client, given as its identity and name. */
  public static AuditLog ofClient(String node, String client) {
    return new AuditLog(node, "client " + Quoted.line(client));
  }

  /** Returns the log for an HTTP client on whose behalf this process acts. */
  public AuditLog forHttpClient(String address) {
    return new AuditLog(node, "HTTP client " + Quoted.line(address), attributed);
  }

  /** Returns the reason if audited requests must be rejected now. */
  public static Optional<String> rejection() {
    return LogQueue.SHARED.isBacklogged()
        ? Optional.of(
            "this member's audit log has a backlog; unblock the log's console or disk, or use another member")
        : Optional.empty();
  }

  /** Logs a revocation and runs it. Its batch is not logged again as a request of this process. */
  public <T> CompletionStage<T> revocation(
      Command.Revoke revoke, Supplier<CompletionStage<T>> request) {
    Optional<String> rejection = rejection();
    if (rejection.isPresent()) {
      return CompletableFuture.failedFuture(new LeaseUnavailableException(rejection.get()));
    }
    requested(describe(revoke));
    attributed.add(revoke);
    return CompletableFuture.completedFuture(request)
        .thenCompose(Supplier::get)
        .whenComplete((_, _) -> attributed.remove(revoke));
  }

  /** Whether a command is an operator's request. */
  public static boolean isAudited(Command command) {
    return describe(command).isPresent();
  }

  /** Logs the audited commands of a batch that is about to be proposed. */
  public void commands(Batch batch) {
    boolean isNew = false;
    for (Command command : batch.commands()) {
      Optional<String> what = describe(command);
      if (what.isPresent()
          && !(command instanceof Command.Revoke revoke && attributed.contains(revoke))) {
        isNew = isNew || !batch.equals(logged.getAndSet(batch));
        if (isNew) {
          requested(what.get());
        }
      }
    }
  }

  private static Optional<String> describe(Command command) {
    return switch (command) {
      case Command.Revoke revoke -> Optional.of(describe(revoke));
      case Command.DiscardCheckpoint discard ->
          Optional.of(
              "the deletion of the checkpoint of lease '%s', reason: '%s'"
                  .formatted(Quoted.line(discard.name()), Quoted.line(discard.reason())));
      case Command.SaveCheckpoint save when JobRequest.isChange(save.name(), save.text()) ->
          Optional.of(
              "a change of a job through lease '%s': '%s'"
                  .formatted(Quoted.line(save.name()), Quoted.line(save.text())));
      default -> Optional.empty();
    };
  }

  private static String describe(Command.Revoke revoke) {
    return "the %s of lease '%s' with token %s, reason: '%s'"
        .formatted(
            revoke.unsafe() ? "unsafe revocation" : "revocation",
            Quoted.line(revoke.name()),
            revoke.token(),
            Quoted.line(revoke.reason()));
  }

  /** Logs a request, runs it, and logs its outcome. */
  public <T> CompletionStage<T> record(String what, Supplier<CompletionStage<T>> request) {
    Optional<String> rejection = rejection();
    if (rejection.isPresent()) {
      return CompletableFuture.failedFuture(new ProposeException(rejection.get(), true, null));
    }
    requested(what);
    CompletionStage<T> result;
    try {
      result = request.get();
    } catch (RuntimeException e) {
      failed(what, e);
      throw e;
    }
    return result.whenComplete((value, failure) -> {
      if (failure != null) {
        failed(what, failure);
      } else {
        String outcome = Boolean.FALSE.equals(value) ? "did not succeed" : "succeeded";
        LOG.info("node {}: {} for {} {}", node, what, caller, outcome);
      }
    });
  }

  private void requested(String what) {
    LOG.info("node {}: {} requests {}", node, caller, what);
  }

  private void failed(String what, Throwable failure) {
    String why = Quoted.line(String.valueOf(Futures.unwrap(failure).getMessage()));
    LOG.info("node {}: {} for {} failed: {}", node, what, caller, why);
  }
}
