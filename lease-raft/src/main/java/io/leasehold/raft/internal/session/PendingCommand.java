package io.leasehold.raft.internal.session;

import io.leasehold.store.core.Command;
import io.leasehold.store.core.CommandKind;
import io.leasehold.store.core.Placeholders;
import java.util.Collection;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** A command and the callback for its result. Confined to the strand. */
public final class PendingCommand {

  private final Command command;
  private final Consumer<CommandResult> onResult;
  private final Runnable onSent;
  private State state = State.WAITING;

  /** Whether a caller awaits this release. */
  boolean awaited;

  /** Whether this release may wait briefly for another command. */
  boolean deferred;

  /** The lease whose checkpoint this barrier reads. */
  @Nullable String readsCheckpoint;

  private boolean mayHaveBeenApplied;
  private boolean repeats = true;

  public PendingCommand(Command command, Consumer<CommandResult> onResult) {
    this(command, () -> {}, onResult);
  }

  PendingCommand(Command command, Runnable onSent, Consumer<CommandResult> onResult) {
    this.command = command;
    this.onSent = onSent;
    this.onResult = onResult;
  }

  Command command() {
    return command;
  }

  /** Returns the lease whose checkpoint this command changes, or null. */
  @Nullable String changedCheckpoint() {
    return switch (command) {
      case Command.SaveCheckpoint save -> save.name();
      case Command.DeleteCheckpoint delete -> delete.name();
      case Command.DiscardCheckpoint discard -> discard.name();
      default -> null;
    };
  }

  /** Returns the lease whose earlier checkpoint changes this command must not overtake, or null. */
  @Nullable String followedCheckpoint() {
    return switch (command) {
      case Command.Release release -> release.name();
      case Command.Acquire acquire -> acquire.name();
      case Command.Revoke revoke -> revoke.name();
      default -> readsCheckpoint;
    };
  }

  /** Whether this command queues with the acquires even if it follows no checkpoint change. */
  boolean isSentLast() {
    return CommandKind.of(command).order() == CommandKind.Order.LAST;
  }

  /** Whether this command may go out even while the others pause. */
  boolean passesPause() {
    return awaited || command.equals(Placeholders.BARRIER);
  }

  static boolean areBarriers(Collection<PendingCommand> calls) {
    return calls.isEmpty()
        || calls.stream().allMatch(call -> call.command.equals(Placeholders.BARRIER));
  }

  boolean isWithdrawn() {
    return state == State.WITHDRAWN;
  }

  /**
   * Withdraws the command if it cannot have reached the log. If this returns true, the callback is
   * never called.
   */
  public boolean withdraw() {
    if (state == State.WAITING) {
      state = State.WITHDRAWN;
      return true;
    }
    return false;
  }

  /**
   * Like {@link #withdraw}, but a command in flight is also withdrawn if its batch is rejected. It
   * then cannot take effect after any command that is sent from now on.
   */
  public void abandon() {
    repeats = false;
    withdraw();
  }

  /** Whether the command was sent, and not rejected. */
  public boolean mayHaveBeenApplied() {
    return mayHaveBeenApplied;
  }

  void markSent() {
    state = State.SENT;
    mayHaveBeenApplied = true;
    onSent.run();
  }

  /** No attempt has applied the command, or ever will. */
  void rejected() {
    state = repeats ? State.WAITING : State.WITHDRAWN;
    mayHaveBeenApplied = false;
  }

  void answer(CommandResult result) {
    state = State.ANSWERED;
    onResult.accept(result);
  }

  private enum State {
    WAITING,
    SENT,
    ANSWERED,
    WITHDRAWN
  }
}
