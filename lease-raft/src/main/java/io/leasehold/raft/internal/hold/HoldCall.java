package io.leasehold.raft.internal.hold;

import io.leasehold.store.core.BatchReply;
import io.leasehold.store.core.Command;
import io.leasehold.store.core.Reply;
import io.leasehold.store.core.SessionId;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * One renewal or release of a hold. It takes one commit, unless another member has used the batch's
 * number or a higher one (correctness.md, P24). Confined to the strand.
 *
 * @param commands none for a renewal
 * @param next receives a reply that is newer than the call, or that confirms its release
 */
record HoldCall(
    HoldBatches batches,
    SessionId session,
    List<Command> commands,
    BooleanSupplier wanted,
    Consumer<BatchReply> next) {

  void start() {
    batches.sendWithBarrier(
        session,
        commands,
        wanted,
        (reply, barrierIndex) -> {
          // An older confirmation of the release may answer an attempt whose reply was lost.
          if (reply.index() >= barrierIndex || confirmsRelease(reply)) {
            onReply(reply);
          } else {
            sendAfter(barrierIndex);
          }
        });
  }

  private boolean confirmsRelease(BatchReply reply) {
    return commands.stream()
        .anyMatch(command ->
            command instanceof Command.Release release
                && reply.replies().contains(new Reply.Released(release.token())));
  }

  /** Sends the commands again if the store skipped them for a concurrent batch of the session. */
  private void onReply(BatchReply reply) {
    boolean executed =
        reply.status() == BatchReply.Status.APPLIED && reply.replies().size() >= commands.size();
    if (executed || reply.status() == BatchReply.Status.SESSION_UNKNOWN) {
      next.accept(reply);
    } else {
      sendAfter(reply.index());
    }
  }

  private void sendAfter(long index) {
    batches.sendAfter(index, session, commands, wanted, this::onReply);
  }
}
