package io.leasehold.raft.internal.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.store.core.Batch;
import io.leasehold.store.core.Command;
import io.leasehold.store.core.Limits;
import io.leasehold.store.core.SessionId;
import io.leasehold.store.protocol.codec.BatchCodec;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The order in which commands are sent. */
final class OutboxTest {

  private final Outbox outbox = new Outbox();

  private static PendingCommand acquire(long id) {
    return call(new Command.Acquire("printer", "a", 1_000_000_000L, id, false, false));
  }

  private static PendingCommand call(Command command) {
    return new PendingCommand(command, _ -> {});
  }

  private void add(PendingCommand... calls) {
    List.of(calls).forEach(outbox::add);
  }

  @Test
  void releasesAndQueueExitsAreSentBeforeAcquires() {
    PendingCommand first = acquire(1);
    PendingCommand second = acquire(2);
    PendingCommand release = call(new Command.Release("printer", 7));
    PendingCommand leave = call(new Command.Leave("printer", 3));
    add(first, release, second, leave);

    assertThat(outbox.next(3)).containsExactly(release, leave, first);
    assertThat(outbox.next(3)).containsExactly(second);
    assertThat(outbox.isEmpty()).isTrue();
  }

  @Test
  void saveThatWaitsForTheGateDelaysOnlyItsOwnLease() {
    PendingCommand save = call(new Command.SaveCheckpoint("feed", 7, "x", false));
    PendingCommand release = call(new Command.Release("feed", 7));
    PendingCommand acquire = acquire(1);
    add(save, release, acquire);

    assertThat(outbox.next(9)).containsExactly(acquire);
    outbox.openGate();
    assertThat(outbox.next(9)).containsExactly(save, release);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void noCommandThatEndsAGrantOvertakesItsLeasesSave(boolean gateOpen) {
    PendingCommand save = call(new Command.SaveCheckpoint("printer", 7, "x", false));
    PendingCommand revoke = call(new Command.Revoke("printer", 7, "why", true));
    PendingCommand release = call(new Command.Release("printer", 7));
    PendingCommand acquire = acquire(1);
    PendingCommand otherRevoke = call(new Command.Revoke("feed", 8, "why", true));
    if (gateOpen) {
      outbox.openGate();
    }
    add(save, revoke, release, acquire, otherRevoke);

    assertThat(outbox.next(gateOpen ? 1 : 9)).containsExactly(otherRevoke);
    outbox.openGate();
    assertThat(outbox.next(9)).containsExactly(save, revoke, release, acquire);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void acquireBehindAWithdrawnSaveGainsNoPriority(boolean gateOpen) {
    PendingCommand earlier = acquire(1);
    PendingCommand save = call(new Command.SaveCheckpoint("printer", 7, "x", false));
    PendingCommand later = acquire(2);
    PendingCommand otherRelease = call(new Command.Release("feed", 8));
    if (gateOpen) {
      outbox.openGate();
    }
    add(earlier, save, later);
    save.abandon();

    assertThat(outbox.nextDuringPause(9)).isEmpty();
    add(otherRelease);
    assertThat(outbox.next(9)).containsExactly(otherRelease, earlier, later);
  }

  @Test
  void commandsBetweenTwoWithdrawnChangesAreSentImmediately() {
    PendingCommand save = call(new Command.SaveCheckpoint("printer", 7, "x", false));
    PendingCommand release = call(new Command.Release("printer", 7));
    PendingCommand acquire = acquire(1);
    PendingCommand discard = call(new Command.DiscardCheckpoint("printer", "why"));
    add(save, release, acquire, discard);

    save.abandon();
    discard.abandon();

    assertThat(outbox.next(9)).containsExactly(release, acquire);
  }

  @Test
  void acquireBehindASaveOutlivesTheSession() {
    PendingCommand save = call(new Command.SaveCheckpoint("printer", 7, "x", false));
    PendingCommand acquire = acquire(1);
    add(save, acquire);

    assertThat(outbox.closeGate()).containsExactly(save);
    assertThat(outbox.next(9)).containsExactly(acquire);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void releasePassesAPauseOnceTheSaveBeforeItIsWithdrawn(boolean gateOpen) {
    PendingCommand save = call(new Command.SaveCheckpoint("feed", 7, "x", false));
    PendingCommand release = call(new Command.Release("feed", 7));
    release.awaited = true;
    if (gateOpen) {
      outbox.openGate();
    }
    add(acquire(1), save, release);
    assertThat(outbox.nextDuringPause(9)).isEmpty();

    save.abandon();

    assertThat(outbox.nextDuringPause(9)).containsExactly(release);
  }

  @Test
  void sessionCloseIsSentLast() {
    PendingCommand acquire = acquire(1);
    PendingCommand end = call(new Command.CloseSession());
    PendingCommand release = call(new Command.Release("printer", 7));
    add(acquire, end, release);

    assertThat(outbox.next(3)).containsExactly(release, acquire, end);
  }

  @Test
  void requeuedAcquireIsSentBeforeItsCancellation() {
    PendingCommand acquire = acquire(1);
    add(acquire);
    List<PendingCommand> sent = outbox.next(1);
    PendingCommand leave = call(new Command.Leave("printer", 1));
    add(leave);

    outbox.putBack(sent);

    assertThat(outbox.next(3)).containsExactly(acquire, leave);
  }

  @Test
  void withdrawnCommandIsNotSent() {
    PendingCommand withdrawn = acquire(1);
    PendingCommand kept = acquire(2);
    add(withdrawn, kept);

    assertThat(withdrawn.withdraw()).isTrue();

    assertThat(outbox.next(1)).containsExactly(kept);
  }

  @Test
  void drainIncludesCommandsAddedWhileDraining() {
    PendingCommand late = acquire(3);
    PendingCommand withdrawn = acquire(1);
    add(withdrawn, acquire(2));
    withdrawn.withdraw();
    List<PendingCommand> drained = new ArrayList<>();

    outbox.drain(call -> {
      drained.add(call);
      if (drained.size() == 1) {
        outbox.add(late);
      }
    });

    assertThat(drained).hasSize(2).endsWith(late);
    assertThat(outbox.isEmpty()).isTrue();
  }

  @Test
  void batchesOfTheLongestCommandsStayWithinTheByteLimit() {
    String name = "€".repeat(170);
    long most = Long.MAX_VALUE;
    int count = Limits.DEFAULT.commandsPerBatch();
    for (Command longest :
        List.of(
            new Command.Acquire(name, "o".repeat(256), most, most, true, true, "€".repeat(341), ""),
            new Command.Release(name, most),
            new Command.Confirm(name, most),
            new Command.Leave(name, most),
            new Command.Revoke(name, -1, "€".repeat(1_000), true))) {
      for (int i = 0; i < count; i++) {
        add(call(longest));
      }
      int sent = 0;
      while (!outbox.isEmpty()) {
        List<Command> commands = outbox.next(count).stream().map(PendingCommand::command).toList();
        sent += commands.size();
        assertThat(
                new BatchCodec(Limits.DEFAULT)
                    .encode(Batch.of(new SessionId(1, 1), 1, commands))
                    .length)
            .isLessThan(Outbox.BYTES_MAX);
      }
      assertThat(sent).isEqualTo(count);
    }
  }
}
