package io.leasehold.raft.internal.session;

import io.leasehold.store.core.Command;
import io.leasehold.store.core.CommandKind;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/**
 * The unsent commands. Releases and reads go before acquires, so that leases are still freed under
 * load. Each of the two queues is FIFO, and rejected commands return to the front, so a {@link
 * Command.Leave} always follows the acquire that it undoes. Confined to the strand.
 *
 * <p>Changes of checkpoints queue with the acquires, so that neither can starve the other. A
 * release, a revocation or a read of a checkpoint queues there too while its lease has an unsent
 * change. Until the gate is known to be open, all of these wait in a third queue, with that lease's
 * acquires, and delay no other command.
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
  private final Deque<PendingCommand> atGate = new ArrayDeque<>();

  /** The number of unsent checkpoint changes by lease. */
  private final Map<String, Integer> changes = new HashMap<>();

  private boolean gateOpen;

  /** Whether {@link #last} may contain a command that is there only to follow a change. */
  private boolean hasFollowers;

  int size() {
    return first.size() + last.size() + atGate.size();
  }

  boolean isEmpty() {
    return size() == 0;
  }

  boolean hasOnlyBarriers() {
    return last.isEmpty() && atGate.isEmpty() && PendingCommand.areBarriers(first);
  }

  void add(PendingCommand call) {
    boolean follows = followsChange(call);
    hasFollowers |= follows;
    if (!gateOpen && (follows || call.changedCheckpoint() != null)) {
      atGate.add(call);
    } else {
      (call.isSentLast() || follows ? last : first).add(call);
    }
    count(call, 1);
  }

  private boolean followsChange(PendingCommand call) {
    return !changes.isEmpty() && changes.containsKey(call.followedCheckpoint());
  }

  private void count(PendingCommand call, int difference) {
    String lease = call.changedCheckpoint();
    if (lease != null) {
      changes.merge(lease, difference, (old, added) -> old + added == 0 ? null : old + added);
    }
  }

  /** Drops a queue's withdrawn changes, and moves up the commands that only followed those. */
  private void promoteFollowers(Deque<PendingCommand> queue) {
    queue.removeIf(this::dropsWithdrawn);
    for (int left = queue.size(); left > 0; left--) {
      PendingCommand call = queue.remove();
      if (call.followedCheckpoint() == null || followsChange(call)) {
        queue.add(call);
      } else {
        (call.isSentLast() ? last : first).add(call);
      }
    }
  }

  private boolean dropsWithdrawn(PendingCommand call) {
    if (call.isWithdrawn()) {
      count(call, -1);
    }
    return call.isWithdrawn();
  }

  boolean isGateOpen() {
    return gateOpen;
  }

  /**
   * Lets checkpoint changes leave. At a closed gate, a leader of release 16 would reject their
   * whole batch, with the renewal.
   */
  void openGate() {
    gateOpen = true;
    leaveGate();
  }

  private void leaveGate() {
    hasFollowers |= !atGate.isEmpty();
    last.addAll(atGate);
    atGate.clear();
  }

  /** Undoes {@link #openGate}, and removes and returns the checkpoint changes. */
  List<PendingCommand> closeGate() {
    gateOpen = false;
    leaveGate();
    List<PendingCommand> removed = new ArrayList<>();
    for (Deque<PendingCommand> queue : List.of(first, last)) {
      queue.stream()
          .filter(call -> call.changedCheckpoint() != null && !call.isWithdrawn())
          .forEach(removed::add);
      queue.removeIf(call -> call.changedCheckpoint() != null);
    }
    changes.clear();
    return removed;
  }

  /** Requeues the commands of a batch that was definitely rejected. */
  void putBack(List<PendingCommand> calls) {
    for (int i = calls.size() - 1; i >= 0; i--) {
      first.addFirst(calls.get(i));
      count(calls.get(i), 1);
    }
  }

  /** Removes and returns the next commands, up to {@link #BYTES_MAX}. Drops withdrawn ones. */
  List<PendingCommand> next(int most) {
    promoteFollowers(atGate);
    return next(most, gateOpen);
  }

  private List<PendingCommand> next(int most, boolean withChanges) {
    List<PendingCommand> calls = new ArrayList<>(Math.min(most, size()));
    int bytes = 0;
    while (calls.size() < most && !(first.isEmpty() && last.isEmpty())) {
      Deque<PendingCommand> queue = first.isEmpty() ? last : first;
      PendingCommand call = queue.element();
      if (!call.isWithdrawn()) {
        if (!withChanges && call.changedCheckpoint() != null) {
          break;
        }
        bytes += COMMAND_OVERHEAD_BYTES + textBytes(call.command());
        if (bytes > BYTES_MAX && !calls.isEmpty()) {
          break;
        }
        calls.add(call);
      }
      count(queue.remove(), -1);
    }
    return calls;
  }

  /** Removes and returns up to this many commands that {@link PendingCommand#passesPause}. */
  List<PendingCommand> nextDuringPause(int most) {
    promoteFollowers(atGate);
    first.removeIf(this::dropsWithdrawn);
    if (hasFollowers) {
      promoteFollowers(last);
      hasFollowers = last.stream().anyMatch(call -> !call.isSentLast());
    }
    List<PendingCommand> calls =
        first.stream()
            .filter(call -> call.passesPause() && !call.isWithdrawn() && !followsChange(call))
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
      leaveGate();
      next(1, true).forEach(taker);
    }
  }
}
