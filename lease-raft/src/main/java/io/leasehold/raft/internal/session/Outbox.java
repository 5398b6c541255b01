package io.leasehold.raft.internal.session;

import io.leasehold.store.core.Command;
import java.nio.charset.StandardCharsets;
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
   * The most bytes of commands in a batch. It is far below the limits of the client port and the
   * log, which leaves room for retries in flight and for the fields that a member adds.
   */
  static final int BYTES_MAX = 256 << 10;

  /** More than the numbers, tags and lengths of any encoded command. */
  private static final int COMMAND_OVERHEAD_BYTES = 64;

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

  /** Removes and returns the next commands, up to {@link #BYTES_MAX}. Drops withdrawn ones. */
  List<PendingCommand> next(int most) {
    List<PendingCommand> calls = new ArrayList<>(Math.min(most, size()));
    int bytes = 0;
    while (calls.size() < most && !isEmpty()) {
      Deque<PendingCommand> queue = first.isEmpty() ? last : first;
      PendingCommand call = queue.element();
      if (!call.isWithdrawn()) {
        bytes += COMMAND_OVERHEAD_BYTES + textBytes(call.command());
        if (bytes > BYTES_MAX && !calls.isEmpty()) {
          break;
        }
        calls.add(call);
      }
      queue.remove();
    }
    return calls;
  }

  private static int textBytes(Command command) {
    if (command instanceof Command.Acquire acquire) {
      return utf8Bytes(acquire.name()) + utf8Bytes(acquire.owner()) + utf8Bytes(acquire.value());
    } else if (command instanceof Command.Release release) {
      return utf8Bytes(release.name());
    } else if (command instanceof Command.Confirm confirm) {
      return utf8Bytes(confirm.name());
    } else if (command instanceof Command.Leave leave) {
      return utf8Bytes(leave.name());
    } else if (command instanceof Command.Revoke revoke) {
      return utf8Bytes(revoke.name()) + utf8Bytes(revoke.reason());
    }
    return 0; // a session's other queued commands have no text
  }

  private static int utf8Bytes(String text) {
    return text.getBytes(StandardCharsets.UTF_8).length;
  }

  /** Removes all commands in order, including those added meanwhile. */
  void drain(Consumer<PendingCommand> taker) {
    while (!isEmpty()) {
      next(1).forEach(taker);
    }
  }
}
