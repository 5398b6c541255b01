package io.leasehold.raft.internal.session;

import io.leasehold.store.core.Command;
import io.leasehold.store.core.Reply;
import java.util.Iterator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Chooses the batches that close a large session.
 *
 * <p>{@link Command.AbandonSession} leaves the work to the leader, but a leader of release 14
 * rejects it until it knows every member's log format. So it alternates with batches of ordinary
 * releases, until it is accepted or the {@link Command.CloseSession} at the end of the outbox is
 * reached. Confined to the strand.
 */
final class LargeSessionClose {

  private final Outbox outbox;
  private final Iterator<PendingCommand> releases;
  private @Nullable PendingCommand abandon;

  /**
   * @param releases one call for each lease that the session holds
   */
  LargeSessionClose(Outbox outbox, Iterator<PendingCommand> releases) {
    this.outbox = outbox;
    this.releases = releases;
  }

  List<PendingCommand> nextBatch(int size) {
    if (abandon == null) {
      abandon = new PendingCommand(new Command.AbandonSession(), this::answered);
      return List.of(abandon);
    }
    abandon.withdraw(); // AbandonSession was rejected and is back in the outbox
    abandon = null;
    for (int i = 0; i < size && releases.hasNext(); i++) {
      outbox.add(releases.next());
    }
    return outbox.next(size);
  }

  private void answered(CommandResult result) {
    if (result instanceof CommandResult.Applied applied
        && applied.reply() instanceof Reply.SessionClosed) {
      outbox.drain(call -> call.answer(new CommandResult.SessionGone()));
    }
  }
}
