package io.leasehold.raft.internal.session;

import io.leasehold.store.core.Command;
import io.leasehold.store.core.Placeholders;
import java.util.function.Consumer;

/** A command and the callback for its result. Confined to the strand. */
public final class PendingCommand {

  private final Command command;
  private final Consumer<CommandResult> onResult;
  private final Runnable onSent;
  private State state = State.WAITING;

  /** Whether a caller awaits this release. */
  boolean awaited;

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

  /** Whether this command goes out even while the others pause. Its order does not matter. */
  boolean passesPause() {
    return awaited || command.equals(Placeholders.BARRIER);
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

  void markSent() {
    state = State.SENT;
    onSent.run();
  }

  /** No attempt has applied the command, or ever will. */
  void rejected() {
    state = State.WAITING;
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
