package io.leasehold.raft.internal.session;

import io.leasehold.store.core.Command;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.function.Consumer;

/**
 * The unsent commands. Releases and reads go before acquires, so that leases are still freed under
 * load. Each of the two queues is FIFO, and rejected commands return to the front, so a {@link
 * Command.Leave} always follows the acquire that it undoes. Confined to the strand.
 */
final class Outbox {

  /**
   * Batches are limited to 2 MiB. The largest batch without values takes 1.6 MB, and a char takes
   * up to three bytes.
   */
  private static final int VALUE_CHARS_PER_BATCH = 128 << 10;

  private final Deque<PendingCommand> first = new ArrayDeque<>();
  private final Deque<PendingCommand> last = new ArrayDeque<>();

  int size() {
    return first.size() + last.size();
  }

  boolean isEmpty() {
    return first.isEmpty() && last.isEmpty();
  }

  void add(PendingCommand call) {
    (isLast(call.command()) ? last : first).add(call);
  }

  /** Closing the session must follow all its other commands. */
  private static boolean isLast(Command command) {
    return command instanceof Command.Acquire || command instanceof Command.CloseSession;
  }

  /** Requeues the commands of a batch that was definitely rejected. */
  void putBack(List<PendingCommand> calls) {
    for (int i = calls.size() - 1; i >= 0; i--) {
      first.addFirst(calls.get(i));
    }
  }

  /** Removes and returns the next commands, dropping withdrawn ones. */
  List<PendingCommand> next(int most) {
    List<PendingCommand> calls = new ArrayList<>(Math.min(most, size()));
    int valueChars = 0;
    while (calls.size() < most && valueChars < VALUE_CHARS_PER_BATCH && !isEmpty()) {
      PendingCommand call = (first.isEmpty() ? last : first).remove();
      if (!call.isWithdrawn()) {
        calls.add(call);
        if (call.command() instanceof Command.Acquire acquire) {
          valueChars += acquire.value().length();
        }
      }
    }
    return calls;
  }

  /** Removes all commands in order, including those added meanwhile. */
  void drain(Consumer<PendingCommand> taker) {
    while (!isEmpty()) {
      next(1).forEach(taker);
    }
  }
}
