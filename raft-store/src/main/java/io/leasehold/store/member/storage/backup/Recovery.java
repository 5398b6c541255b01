package io.leasehold.store.member.storage.backup;

import io.leasehold.store.RecoveryReport;
import io.leasehold.store.StoreStartException;
import io.leasehold.store.config.StoreConfig;
import io.leasehold.store.member.storage.IdentityFile;
import io.leasehold.store.member.storage.StoreLocation;
import io.leasehold.store.member.storage.table.RocksLeaseTable;
import io.leasehold.store.member.storage.table.TableException;
import io.leasehold.store.member.storage.table.TableReader;
import io.leasehold.store.protocol.codec.UnreadableEntryException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

/** Creates a member of a new cluster from a surviving member of a cluster that lost its quorum. */
public final class Recovery {

  /** Each run derives its own floor from the clock, and any member may lead first. */
  @SuppressWarnings("InlineFormatString") // Too long to inline.
  private static final String UNCONFIRMED_TOKENS =
      ". New fencing tokens exceed %s (if you recover several members, only the lowest of their values holds), but this data cannot confirm that they exceed all old ones: if your resources have seen a greater token, set fencing-token-floor (docs/operations.md, Setting a token floor)";

  private Recovery() {}

  /** See {@link io.leasehold.store.member.StoreNode#recover}. */
  public static RecoveryReport run(
      Path directory, StoreConfig config, Optional<Duration> wait, Clock wallClock) {
    Path source = StoreLocation.findAny(directory);
    try (Survivor survivor = Survivor.open(source)) {
      if (survivor.identity().cluster().equals(config.cluster())) {
        throw new IOException(
            "members of cluster %s may still be running; give the new cluster another name"
                .formatted(config.cluster()));
      }
      requireOutside(source, config.folder());
      try (RestoreTarget target = new RestoreTarget(config)) {
        return recover(survivor, target, wait, wallClock);
      }
    } catch (IOException | TableException | UnreadableEntryException e) {
      throw new StoreStartException(
          "cannot recover %s into %s: %s".formatted(source, config.folder(), BackupFile.reason(e)),
          e);
    }
  }

  private static void requireOutside(Path source, Path target) throws IOException {
    Path existing = target.toAbsolutePath().normalize();
    while (existing != null && !Files.exists(existing)) {
      existing = existing.getParent();
    }
    if (existing != null && existing.toRealPath().startsWith(source.toRealPath())) {
      throw new IOException("the source must stay intact; choose a data directory outside it");
    }
  }

  private static RecoveryReport recover(
      Survivor survivor, RestoreTarget target, Optional<Duration> wait, Clock wallClock)
      throws IOException {
    survivor.copyTable(target.table());
    try (LogReplay replay = new LogReplay(target.table())) {
      survivor.replayLog(replay);
      RocksLeaseTable table = replay.table();
      if (table.appliedIndex() == 0) {
        List<String> damage = survivor.warnings("");
        throw new IOException(
            "the source has no readable lease data%s; keep it, and use another survivor or a backup (docs/operations.md, Lost or damaged data)"
                .formatted(damage.isEmpty() ? "" : " " + damage));
      }
      table.markRestored();
      IdentityFile.Summary old = survivor.identity();
      long lastToken = Math.max(old.tokenFloor(), replay.lastToken());
      Duration age = Duration.between(old.since(), wallClock.instant());
      long tokenFloor =
          target.commit(
              originName(table), lastToken, age, wait.orElse(replay.longestTtl()), wallClock);
      return new RecoveryReport(
          old.cluster(),
          table.appliedIndex(),
          table.state().leases(),
          replay.longestTtl(),
          survivor.warnings(UNCONFIRMED_TOKENS.formatted(tokenFloor)));
    }
  }

  /**
   * Names the recovered data by its index and digest, so that members recovered separately form one
   * cluster if their data is equal.
   */
  private static String originName(RocksLeaseTable table) {
    try (TableReader reader = table.reader()) {
      String contents = reader.appliedIndex() + ":" + reader.digest().sha256();
      return UUID.nameUUIDFromBytes(contents.getBytes(StandardCharsets.UTF_8)).toString();
    }
  }
}
