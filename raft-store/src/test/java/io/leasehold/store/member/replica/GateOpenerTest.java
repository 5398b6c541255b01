package io.leasehold.store.member.replica;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

final class GateOpenerTest {

  private final Queue<Runnable> disk = new ArrayDeque<>();
  private final List<CompletableFuture<Void>> proposals = new ArrayList<>();
  private boolean due = true;
  private boolean writable = true;
  private final GateOpener opener =
      new GateOpener(() -> due, () -> writable, disk::add, this::propose);

  private CompletableFuture<?> propose() {
    proposals.add(new CompletableFuture<>());
    return proposals.getLast();
  }

  private void tickAndWrite() {
    opener.tick();
    while (!disk.isEmpty()) {
      disk.remove().run();
    }
  }

  @Test
  void directoryIsUntouchedUnlessTheEntryIsDue() {
    due = false;

    opener.tick();

    assertThat(disk).isEmpty();
  }

  @Test
  void entryIsProposedOnlyAfterTheDirectoryHasPassedTheGate() {
    opener.tick();
    opener.tick();
    assertThat(proposals).isEmpty();

    assertThat(disk).hasSize(1);
    disk.remove().run();

    assertThat(proposals).hasSize(1);
  }

  @Test
  void nothingIsProposedIfTheDirectoryCannotBeWritten() {
    writable = false;

    tickAndWrite();

    assertThat(proposals).isEmpty();
  }

  @Test
  void proposalIsRepeatedOnlyAfterItHasFailed() {
    tickAndWrite();
    tickAndWrite();
    assertThat(proposals).hasSize(1);

    proposals.getFirst().completeExceptionally(new IllegalStateException("overloaded"));
    tickAndWrite();

    assertThat(proposals).hasSize(2);
  }
}
