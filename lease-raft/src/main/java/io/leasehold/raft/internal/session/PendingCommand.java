package io.leasehold.raft.internal.session;

import io.leasehold.store.core.Command;
import java.util.function.Consumer;

/** One command on its way to the store and back. Confined to the strand. */
public final class PendingCommand {

  /** A no-op, since no grant has token 0. Reading at its log index is linearizable. */
  public static final Command BARRIER = new Command.Confirm("barrier", 0);

  private final Command command;
  private final Consumer<CommandResult> onResult;
  private State state = State.WAITING;

  public PendingCommand(Command command, Consumer<CommandResult> onResult) {
    this.command = command;
    this.onResult = onResult;
  }

  Command command() {
    return command;
  }

  boolean isWithdrawn() {
    return state == State.WITHDRAWN;
  }

  /**
   * Takes it back if it certainly has not reached the log; true when that succeeded, and then no
   * answer comes.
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
  }

  /** Every copy handed over was rejected before the log. */
  void rejected() {
    state = State.WAITING;
  }

  void answer(CommandResult answer) {
    state = State.ANSWERED;
    onResult.accept(answer);
  }

  private enum State {
    WAITING,
    SENT,
    ANSWERED,
    WITHDRAWN
  }
}
