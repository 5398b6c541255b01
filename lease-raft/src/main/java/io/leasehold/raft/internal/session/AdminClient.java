package io.leasehold.raft.internal.session;

import io.leasehold.LeaseException;
import io.leasehold.LeaseIndeterminateException;
import io.leasehold.LeaseUnavailableException;
import io.leasehold.internal.text.DurationText;
import io.leasehold.raft.internal.runtime.ClientRuntime;
import io.leasehold.raft.internal.transport.Transport;
import io.leasehold.store.core.Command;
import io.leasehold.store.core.Placeholders;
import io.leasehold.time.Timer;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Sends the requests that belong to no lease handle: reads and revocations. Thread-safe. */
public final class AdminClient {

  private final ClientRuntime runtime;
  private final SessionClient session;
  private final Transport transport;
  private final ClientSettings config;
  private final UnloggedReads unlogged;

  public AdminClient(
      ClientRuntime runtime, SessionClient session, Transport transport, ClientSettings config) {
    this.runtime = runtime;
    this.session = session;
    this.transport = transport;
    this.config = config;
    this.unlogged = new UnloggedReads(runtime, session, transport);
  }

  /**
   * Sends a command with the request timeout.
   *
   * @param what names the request in error messages
   * @param hasEffect whether the command changes state, which makes a timeout indeterminate
   * @return completes on the strand; fails with a {@link LeaseException}
   */
  public CompletableFuture<CommandResult.Applied> request(
      Command command, String what, boolean hasEffect) {
    Request request = new Request(command, what, hasEffect);
    runtime.run(request::sendRequest);
    return request.completion;
  }

  /** See {@link UnloggedReads#lookUp}. */
  public <T> CompletableFuture<T> lookUp(
      Supplier<Transport.Barrier> logged, Function<Transport.Barrier, CompletionStage<T>> query) {
    return unlogged.lookUp(logged, query);
  }

  /**
   * Returns a view behind a log entry. A failure of its barrier may surface only in its queries.
   */
  public CompletableFuture<Transport.View> read(String what) {
    return transport.viewAt(barrier(what)).toCompletableFuture();
  }

  /** Commits a no-op, at whose log index a read is linearizable. */
  public Transport.Barrier barrier(String what) {
    return sendForCaller(new Request(Placeholders.BARRIER, what, false));
  }

  /** Callers that read together tend to call again together, so the next batch waits for them. */
  private Transport.Barrier sendForCaller(Request request) {
    var _ = request.completion.thenRun(session::callerAnswered);
    runtime.run(request::sendRequest);
    return request.asBarrier();
  }

  /** Like {@link #barrier}, but also if the outbox is full. For one read at a time. */
  public Transport.Barrier barrierBeyondLimit(String what) {
    Request request = new Request(Placeholders.BARRIER, what, false);
    request.limited = false;
    runtime.run(request::sendRequest);
    return request.asBarrier();
  }

  /** Like {@link #barrier}, but follows this client's pending changes of a lease's checkpoint. */
  public Transport.Barrier barrierAfterChanges(String what, String lease) {
    Request request = new Request(Placeholders.BARRIER, what, false);
    request.readsCheckpoint = lease;
    return sendForCaller(request);
  }

  /**
   * Runs a task on the strand, and adds a barrier to the batch of the command that it sends. The
   * barrier fails if that batch has no room for it.
   */
  public Transport.Barrier barrierWith(String what, Runnable task) {
    Request request = new Request(Placeholders.BARRIER, what, false);
    runtime.run(() -> {
      if (session.hasRoomForTwo()) {
        session.collect(request::sendRequest, task);
      } else {
        task.run();
        request.fail("The next batch has no room for " + what, false);
      }
    });
    return request.asBarrier();
  }

  /** Returns the error of a request that got no response within the request timeout. */
  public String timeoutMessage(String what) {
    return "No response to %s within %s: %s"
        .formatted(
            what,
            DurationText.of(config.requestTimeout()),
            session
                .notReadyReason()
                .orElse("check that a majority of the members is running and reachable"));
  }

  /** Returns the error of a request that finds the outbox full. */
  public static String overloadMessage(String what) {
    return "This node has too many pending commands to send %s; retry later or raise calls-max"
        .formatted(what);
  }

  /**
   * A request that is resent if the session ends first, and fails after the request timeout.
   * Confined to the strand.
   */
  private final class Request {

    private final Command command;
    private final String what;
    private final boolean hasEffect;
    private final CompletableFuture<CommandResult.Applied> completion = new CompletableFuture<>();
    private final CompletableFuture<Void> sent = new CompletableFuture<>();
    private @Nullable PendingCommand call;
    private @Nullable String readsCheckpoint;
    private boolean limited = true;
    private Timer.Cancellable timeout = () -> {};

    Request(Command command, String what, boolean hasEffect) {
      this.command = command;
      this.what = what;
      this.hasEffect = hasEffect;
    }

    Transport.Barrier asBarrier() {
      return new Transport.Barrier(sent, completion.thenApply(CommandResult.Applied::index));
    }

    void sendRequest() {
      timeout = runtime.after(config.requestTimeout(), this::timedOut);
      send();
    }

    private void send() {
      if (limited && session.isOverloaded()) {
        fail(overloadMessage(what), false);
      } else {
        call = new PendingCommand(command, () -> sent.complete(null), this::answered);
        call.readsCheckpoint = readsCheckpoint;
        session.send(call);
      }
    }

    private void answered(CommandResult result) {
      if (completion.isDone()) {
        return;
      }
      switch (result) {
        case CommandResult.Applied applied -> {
          timeout.cancel();
          completion.complete(applied);
        }
        case CommandResult.Stopped stopped ->
            unanswered(stopped.why(), stopped.mayHaveBeenApplied());
        // A closing client opens no new session.
        case CommandResult.SessionGone _ when runtime.isClosing() ->
            unanswered(ClientRuntime.CLOSED, false);
        case CommandResult.SessionGone _ -> send();
      }
    }

    private void unanswered(String why, boolean mayHaveBeenApplied) {
      fail("No response to %s: %s".formatted(what, why), mayHaveBeenApplied);
    }

    private void timedOut() {
      boolean withdrawn = call != null && call.withdraw();
      fail(timeoutMessage(what), !withdrawn);
    }

    private void fail(String message, boolean mayHaveBeenApplied) {
      timeout.cancel();
      completion.completeExceptionally(
          mayHaveBeenApplied && hasEffect
              ? new LeaseIndeterminateException(message)
              : new LeaseUnavailableException(message));
    }
  }
}
