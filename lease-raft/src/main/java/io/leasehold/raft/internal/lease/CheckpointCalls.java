package io.leasehold.raft.internal.lease;

import io.leasehold.LeaseDeniedException;
import io.leasehold.LeaseException;
import io.leasehold.LeaseIndeterminateException;
import io.leasehold.LeaseNotHeldException;
import io.leasehold.LeaseUnavailableException;
import io.leasehold.SavedCheckpoint;
import io.leasehold.UpgradePendingException;
import io.leasehold.internal.concurrent.Futures;
import io.leasehold.raft.internal.runtime.ClientRuntime;
import io.leasehold.raft.internal.runtime.Completion;
import io.leasehold.raft.internal.runtime.Timeouts;
import io.leasehold.raft.internal.session.AdminClient;
import io.leasehold.raft.internal.session.CommandResult;
import io.leasehold.raft.internal.session.LiveSession;
import io.leasehold.raft.internal.session.PendingCommand;
import io.leasehold.raft.internal.session.SessionClient;
import io.leasehold.raft.internal.transport.Transport;
import io.leasehold.store.core.CheckpointPage;
import io.leasehold.store.core.Command;
import io.leasehold.store.core.Reply;
import io.leasehold.time.Timer;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.SequencedSet;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Reads and changes checkpoints for all handles of a client. Thread-safe, except where noted.
 *
 * <p>A change is a command in the session's batches. It takes its place in the outbox immediately,
 * which fixes its order, but leaves only after a read in that session has shown an open gate. If
 * the application has made no such read, the change starts one.
 */
final class CheckpointCalls {

  private static final String READ = "a read of checkpoints";

  private final ClientRuntime runtime;
  private final SessionClient session;
  private final AdminClient admin;
  private final Transport transport;
  private final Timeouts timeouts;

  // Confined to the strand.
  private final SequencedSet<Change<?>> pending = new LinkedHashSet<>();
  private boolean checkingGate;
  private @Nullable Runnable afterChanges;

  CheckpointCalls(
      ClientRuntime runtime,
      SessionClient session,
      AdminClient admin,
      Transport transport,
      Timeouts timeouts) {
    this.runtime = runtime;
    this.session = session;
    this.admin = admin;
    this.transport = transport;
    this.timeouts = timeouts;
  }

  CompletionStage<Optional<SavedCheckpoint>> find(String name) {
    return runtime.relay(
        admin
            .lookUp(
                () -> admin.barrierAfterChanges(READ, name),
                barrier -> read(barrier, view -> view.findCheckpoint(name)))
            .thenApply(rows -> rows.stream().findFirst()),
        CheckpointCalls::leaseException);
  }

  CompletionStage<List<SavedCheckpoint>> list(String prefix, String after, int limit) {
    return runtime.relay(
        read(admin.barrier(READ), view -> view.checkpoints(prefix, after, limit)),
        CheckpointCalls::leaseException);
  }

  private CompletionStage<List<SavedCheckpoint>> read(
      Transport.Barrier barrier, Function<Transport.View, CompletionStage<CheckpointPage>> query) {
    CompletionStage<Optional<LiveSession>> readIn =
        barrier.index().thenApply(_ -> Optional.ofNullable(session.current()));
    return transport
        .viewAt(barrier)
        .thenCompose(query)
        .thenCompose(page -> {
          if (!page.isGateOpen()) {
            throw new UpgradePendingException(
                "The cluster has no checkpoints yet, because not every member is known to run release 16 or later; upgrade and start all members, or remove those that are gone");
          }
          return readIn.thenApply(open -> {
            runtime.run(() -> session.gateSeenOpen(open.orElse(null)));
            return page.checkpoints();
          });
        });
  }

  private static LeaseException leaseException(Throwable cause) {
    return cause instanceof LeaseException known
        ? known
        : new LeaseUnavailableException(
            "The checkpoints could not be read: " + cause.getMessage(), cause);
  }

  /** Sends a holder's save or deletion. */
  CompletionStage<Void> change(String name, long token, Command command) {
    return new Change<Void>(name, command) {
      @Override
      void replied(Reply reply) {
        if (reply instanceof Reply.CheckpointChanged) {
          result.answer(null);
        } else {
          result.fail(notHeld(name, token));
        }
      }

      @Override
      LeaseException sessionEnded() {
        return notHeld(name, token);
      }
    }.start();
  }

  static LeaseNotHeldException notHeld(String name, long token) {
    return new LeaseNotHeldException(
        "The checkpoint of lease '%s' was not changed, because the grant with token %s has ended; stop the work, or acquire the lease and read the checkpoint again"
            .formatted(name, token));
  }

  /** Deletes the checkpoint of a free lease, and returns whether there was one. */
  CompletionStage<Boolean> discard(String name, String reason) {
    return new Change<Boolean>(name, new Command.DiscardCheckpoint(name, reason)) {
      @Override
      void replied(Reply reply) {
        if (reply instanceof Reply.HeldByOther held) {
          result.fail(
              new LeaseUnavailableException(
                  "The checkpoint of lease '%s' was not deleted, because '%s' holds the lease; stop that holder first"
                      .formatted(name, held.holder().owner())));
        } else {
          result.answer(reply instanceof Reply.CheckpointChanged);
        }
      }

      @Override
      LeaseException sessionEnded() {
        return new LeaseUnavailableException(
            "The checkpoint of lease '%s' was not deleted, because this client's session ended; try again"
                .formatted(name));
      }
    }.start();
  }

  /**
   * Runs the last step of a close once no change is pending. Call on the strand.
   *
   * @param patience after this time, the changes that are still unsent fail
   */
  void afterChanges(Duration patience, Runnable step) {
    Timer.Cancellable limit = runtime.after(patience, this::failUnsent);
    afterChanges =
        () -> {
          limit.cancel();
          step.run();
        };
    continueClose();
  }

  private void failUnsent() {
    for (Change<?> change : List.copyOf(pending)) {
      if (change.call.withdraw()) {
        change.fail(change.sessionEnded());
      }
    }
  }

  private void continueClose() {
    Runnable step = afterChanges;
    if (step != null && pending.isEmpty()) {
      afterChanges = null;
      step.run();
    }
  }

  /** Reads the gate if changes wait for it. A failure ends only those that preceded the read. */
  private void checkGate() {
    if (checkingGate || pending.isEmpty() || session.isGateOpen()) {
      return;
    }
    checkingGate = true;
    List<Change<?>> waiting = List.copyOf(pending);
    String name = waiting.getFirst().name;
    var _ =
        read(admin.barrierBeyondLimit(READ), view -> view.findCheckpoint(name))
            .whenComplete((_, failure) -> runtime.run(() -> gateChecked(waiting, name, failure)));
  }

  private void gateChecked(List<Change<?>> waiting, String name, @Nullable Throwable failure) {
    checkingGate = false;
    if (failure != null && !session.isGateOpen()) {
      LeaseException cause = leaseException(Futures.unwrap(failure));
      for (Change<?> change : waiting) {
        boolean applies = !(cause instanceof LeaseDeniedException) || change.name.equals(name);
        if (applies && change.call.withdraw()) {
          change.fail(cause);
        }
      }
      session.resume();
    }
    checkGate();
  }

  /** A command that fails after the request timeout, and is never sent in a second session. */
  private abstract class Change<T> {

    final Completion<T> result =
        new Completion<>(
            runtime::callback, session::callerAnswered, () -> {}, new Completion.Unmeasured<>());
    private final String name;
    private final PendingCommand call;
    private Timer.Cancellable timeout = () -> {};

    Change(String name, Command command) {
      this.name = name;
      this.call = new PendingCommand(command, this::answered);
    }

    /** Completes the result with a reply other than {@link Reply.Refused}. */
    abstract void replied(Reply reply);

    /**
     * Returns the failure if the session ends, or the client closes, before the command is sent.
     */
    abstract LeaseException sessionEnded();

    CompletionStage<T> start() {
      runtime.run(this::send);
      return result;
    }

    private void send() {
      if (session.isOverloaded()) {
        result.fail(new LeaseUnavailableException(AdminClient.overloadMessage(what())));
        return;
      }
      pending.add(this);
      timeout = timeouts.start(this::timedOut);
      session.send(call);
      checkGate();
    }

    private String what() {
      return "the change of the checkpoint of lease '" + name + "'";
    }

    private void answered(CommandResult outcome) {
      if (!end()) {
        return;
      }
      switch (outcome) {
        case CommandResult.Applied(Reply.Refused refused, _) ->
            result.fail(Rejections.of("The store rejected " + what(), refused.reason()));
        case CommandResult.Applied(Reply reply, _) -> replied(reply);
        case CommandResult.SessionGone() -> result.fail(unanswered("the session ended", true));
        case CommandResult.Stopped(String why, _) ->
            result.fail(unanswered(why, runtime.isClosing()));
      }
      continueClose();
    }

    private LeaseException unanswered(String why, boolean ended) {
      return ended && !call.mayHaveBeenApplied()
          ? sessionEnded()
          : noResponse("No response to %s: %s".formatted(what(), why));
    }

    private LeaseException noResponse(String message) {
      return call.mayHaveBeenApplied()
          ? new LeaseIndeterminateException(
              message + ". Its outcome is unknown; read the checkpoint to find out")
          : new LeaseUnavailableException(message);
    }

    private void timedOut() {
      call.abandon();
      fail(noResponse(admin.timeoutMessage(what())));
      session.resume();
    }

    private void fail(LeaseException failure) {
      if (end()) {
        result.fail(failure);
        continueClose();
      }
    }

    private boolean end() {
      timeout.cancel();
      return pending.remove(this);
    }
  }
}
