package io.leasehold.store.member.replica;

import io.leasehold.internal.concurrent.ThreadContext;
import io.leasehold.store.config.StoreConfig;
import io.leasehold.store.member.health.BlockedServerWarning;
import io.leasehold.store.member.ratis.LeaseStateMachine;
import io.leasehold.store.member.ratis.LocalServer;
import io.leasehold.store.member.storage.DataDirectory;
import io.leasehold.store.member.storage.backup.BackupFile;
import io.leasehold.store.member.storage.table.TableException;
import io.leasehold.store.protocol.ProposeException;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Clock;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Writes backups of a running replica, each on its own thread. */
record ReplicaBackup(
    StoreConfig config,
    DataDirectory directory,
    LeaseStateMachine stateMachine,
    LocalServer local,
    BlockedServerWarning blocked,
    Clock wallClock,
    ThreadContext context) {

  CompletionStage<Long> write(Path file, boolean confirmed) {
    Optional<String> obstacle = blocked.warning();
    if (!confirmed && obstacle.isPresent()) { // An unconfirmed backup reads the log.
      throw new ProposeException(
          "no backup was written to %s: %s".formatted(file, obstacle.get()), true, null);
    }
    return CompletableFuture.supplyAsync(
        () -> backupNow(file, confirmed),
        task -> context.named("leasehold-" + config.nodeId() + "-backup", task).start());
  }

  private long backupNow(Path file, boolean confirmed) {
    try {
      BackupFile.Source source =
          new BackupFile.Source(
              config.cluster(),
              directory.identity().origin().tokenFloor(),
              stateMachine.table(),
              confirmed ? Optional.empty() : Optional.of(local.division().getRaftLog()));
      return new BackupFile(file).write(source, directory.unfinishedBackup(), wallClock);
    } catch (IOException | TableException | IllegalStateException e) {
      throw new ProposeException(
          "no backup was written to %s: %s".formatted(file, e.getMessage()), true, e);
    }
  }
}
