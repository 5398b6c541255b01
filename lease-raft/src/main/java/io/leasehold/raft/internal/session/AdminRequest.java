package io.leasehold.raft.internal.session;

import io.leasehold.LeaseException;
import io.leasehold.LeaseIndeterminateException;
import io.leasehold.LeaseUnavailableException;
import io.leasehold.raft.internal.runtime.ClientRuntime;
import io.leasehold.store.core.Command;
import io.leasehold.time.DurationText;
import io.leasehold.time.Timer;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * One request of an {@link AdminClient}. It is resent if the session ends first, and fails after
 * the request timeout. Confined to the strand.
 */
final class AdminRequest {

  private final ClientRuntime runtime;
  private final SessionClient session;
  private final ClientSettings config;
  private final Command command;
  private final String what;
  private final boolean hasEffect;
  private final CompletableFuture<CommandResult.Applied> result = new CompletableFuture<>();
  private @Nullable PendingCommand call;
  private Timer.@Nullable Cancellable timeout;

  AdminRequest(
      ClientRuntime runtime,
      SessionClient session,
      ClientSettings config,
      Command command,
      String what,
      boolean hasEffect) {
    this.runtime = runtime;
    this.session = session;
    this.config = config;
    this.command = command;
    this.what = what;
    this.hasEffect = hasEffect;
  }

  /** Completes on the strand; fails with a {@link LeaseException}. Safe on any thread. */
  CompletableFuture<CommandResult.Applied> result() {
    return result;
  }

  void sendRequest() {
    timeout = runtime.after(config.requestTimeout(), this::timedOut);
    send();
  }

  private void send() {
    if (session.isOverloaded()) {
      fail(
          "This node has too many pending commands to send %s; retry later or raise callsMax"
              .formatted(what),
          false);
    } else {
      call = session.send(command, this::answered);
    }
  }

  private void answered(CommandResult answer) {
    if (result.isDone()) {
      return;
    }
    if (answer instanceof CommandResult.Applied applied) {
      cancelTimeout();
      result.complete(applied);
    } else if (answer instanceof CommandResult.Stopped stopped) {
      unanswered(stopped.why(), stopped.mayHaveBeenApplied());
    } else if (runtime.isClosing()) {
      unanswered(ClientRuntime.CLOSED, false); // no other session is opened
    } else {
      send();
    }
  }

  private void unanswered(String why, boolean mayHaveBeenApplied) {
    fail("No response to %s: %s".formatted(what, why), mayHaveBeenApplied);
  }

  private void timedOut() {
    boolean withdrawn = call != null && call.withdraw();
    fail(
        "No response to %s within %s: %s"
            .formatted(
                what,
                DurationText.of(config.requestTimeout()),
                session
                    .notReadyReason()
                    .orElse("check that a majority of the members is running and reachable")),
        !withdrawn);
  }

  private void fail(String message, boolean mayHaveBeenApplied) {
    cancelTimeout();
    result.completeExceptionally(
        mayHaveBeenApplied && hasEffect
            ? new LeaseIndeterminateException(message)
            : new LeaseUnavailableException(message));
  }

  private void cancelTimeout() {
    if (timeout != null) {
      timeout.cancel();
    }
  }
}
