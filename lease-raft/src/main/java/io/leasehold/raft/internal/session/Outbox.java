package io.leasehold.raft.internal.session;

import io.leasehold.store.core.Command;
import io.leasehold.store.core.CommandKind;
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
    (CommandKind.of(call.command()).order() == CommandKind.Order.LAST ? last : first).add(call);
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

  /** Removes and returns up to this many commands that {@link PendingCommand#passesPause}. */
  List<PendingCommand> nextDuringPause(int most) {
    List<PendingCommand> calls =
        first.stream()
            .filter(call -> call.passesPause() && !call.isWithdrawn())
            .limit(most)
            .toList();
    calls.forEach(first::remove);
    return calls;
  }

  private static int textBytes(Command command) {
    int bytes = 0;
    for (String text : CommandKind.of(command).texts(command)) {
      bytes += text.getBytes(StandardCharsets.UTF_8).length;
    }
    return bytes;
  }

  /** Removes all commands in order, including those added meanwhile. */
  void drain(Consumer<PendingCommand> taker) {
    while (!isEmpty()) {
      next(1).forEach(taker);
    }
  }
}
