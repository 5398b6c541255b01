package io.leasehold.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.store.config.StoreConfig;
import io.leasehold.store.member.StoreNode;
import io.leasehold.store.member.storage.backup.BackupFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Brings back a stopped cluster of three damaged members by doing exactly what the errors and
 * operations.md say, however destructive. The members keep the default {@code bootstrap=true}.
 */
final class LiteralOperator {

  private static final int ATTEMPTS = 3;

  private final Path root;
  private final Path backup;
  private final List<Member> members = FreeMembers.three();
  private int trials;

  /** The operator was warned that grants after this index may be missing. */
  private long completeUpTo = Long.MAX_VALUE;

  /** The wait for old holders, which is recorded instead of slept. */
  private Duration waited = Duration.ZERO;

  /**
   * @param root the parent of the members' data directories
   */
  LiteralOperator(Path root, Path backup) {
    this.root = root;
    this.backup = backup;
  }

  StoreCluster restoreService() throws IOException {
    int startable = 0;
    for (Member member : members) {
      startable += followErrors(member.id()) ? 1 : 0;
    }
    assertThat(startable).as("the same damage gets the same advice").isIn(0, members.size());
    return startable == 0 ? createNewCluster() : StoreCluster.start("test", root, members);
  }

  /** Whether the operator was warned that a grant may be missing, and has waited for its holder. */
  boolean hasOutwaited(long grantIndex, Duration ttl) {
    return grantIndex > completeUpTo && waited.compareTo(ttl) >= 0;
  }

  /** Returns true once the member starts, or false if its error leads to a recovery. */
  private boolean followErrors(String id) throws IOException {
    Path dir = root.resolve(id);
    String error =
        startError(id).orElseThrow(() -> new AssertionError("the damage went unnoticed"));
    for (int attempt = 0; attempt < ATTEMPTS; attempt++) {
      String withoutMajority = error.replaceAll("if a majority runs without this member[^;]*;", "");
      if (withoutMajority.matches(".*(empty the|an empty|another|a new) (data )?directory.*")) {
        StoreCluster.delete(dir);
      } else if (withoutMajority.contains("delete the directory " + dir.resolve("table"))) {
        StoreCluster.delete(dir.resolve("table"));
      } else if (withoutMajority.contains("to table.damaged")) {
        Files.move(dir.resolve("table"), dir.resolve("table.damaged"));
      } else {
        assertThat(withoutMajority).contains("keep the data directory", "recover");
        return false;
      }
      Optional<String> next = startError(id);
      if (next.isEmpty()) {
        return true;
      }
      error = next.get();
    }
    throw new AssertionError("the remedies do not help: " + error);
  }

  private Optional<String> startError(String id) {
    try {
      StoreNode.start(StoreConfig.of("test", id, members, root.resolve(id))).close();
      return Optional.empty();
    } catch (StoreStartException e) {
      return Optional.of(e.getMessage());
    }
  }

  /** Recovers from the survivor with the highest index, or else restores the backup. */
  private StoreCluster createNewCluster() throws IOException {
    Map.Entry<String, Long> best =
        members.stream()
            .map(member -> Map.entry(member.id(), recoverableIndex(member.id())))
            .max(Map.Entry.comparingByValue())
            .orElseThrow();
    Path target = root.resolve("new");
    for (Member member : members) {
      StoreConfig config = StoreConfig.of("new", member.id(), members, target.resolve(member.id()));
      if (best.getValue() > 0) {
        RecoveryReport report = WithoutWait.recover(root.resolve(best.getKey()), config);
        if (report.warnings().toString().contains("still held may be missing")) {
          completeUpTo = report.index();
        }
        waited = report.longestTtl();
      } else {
        WithoutWait.restore(backup, config);
        BackupReport report = BackupFile.report(backup).orElseThrow();
        completeUpTo = report.index();
        waited = report.longestTtl();
      }
    }
    return StoreCluster.start("new", target, members);
  }

  /** Tries a member's directory into a scratch directory; returns 0 if the recovery fails. */
  long recoverableIndex(String id) {
    Path scratch = root.resolve("scratch-" + ++trials);
    try {
      return WithoutWait.recover(root.resolve(id), StoreConfig.of("new", id, members, scratch))
          .index();
    } catch (StoreStartException _) {
      return 0;
    }
  }
}
