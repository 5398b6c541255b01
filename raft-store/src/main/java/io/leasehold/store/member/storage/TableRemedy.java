package io.leasehold.store.member.storage;

import io.leasehold.store.logging.QueuedLogger;
import io.leasehold.store.member.files.Layout;
import io.leasehold.store.member.files.Remedies;
import io.leasehold.store.member.files.SnapshotNames;
import io.leasehold.store.member.patches.files.LogTail;
import io.leasehold.store.member.storage.table.TableException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/**
 * Chooses the remedy for a corrupt table. Snapshots are hard links to the table's files, so the
 * same damage may have ruined them too.
 */
final class TableRemedy {

  private static final QueuedLogger LOG = QueuedLogger.of(TableRemedy.class);

  private TableRemedy() {}

  /** Returns the remedy for a data directory. Blocks while it verifies the snapshots. */
  static String of(Path root) {
    try (Stream<Path> entries = Files.list(Layout.raft(root))) {
      List<Path> groups = entries.filter(entry -> Files.exists(entry.resolve("current"))).toList();
      if (groups.size() == 1) {
        return of(root, groups.getFirst());
      }
    } catch (IOException | RuntimeException e) {
      LOG.debug("Cannot verify the snapshots in {}", root, e);
    }
    return Remedies.lostState(root);
  }

  private static String of(Path root, Path group) throws IOException {
    List<Path> newestFirst = List.copyOf(SnapshotNames.inGroup(group).descendingMap().values());
    boolean wholeLog = LogTail.firstIndex(group).orElse(-1) == 0;
    // A start uses only the newest snapshot, whereas a recovery tries all of them.
    if (newestFirst.isEmpty() ? wholeLog : isIntact(newestFirst.getFirst())) {
      return "the table can be rebuilt from %s: stop this node, rename %s to table.damaged, and start the node again"
          .formatted(
              newestFirst.isEmpty() ? "the log" : "a verified snapshot and the log",
              Layout.table(root));
    } else if (wholeLog || newestFirst.stream().skip(1).anyMatch(TableRemedy::isIntact)) {
      return "its newest snapshot is damaged too: " + Remedies.lostState(root);
    }
    // A recovery can still read some tables that a start rejects, such as one without CURRENT.
    return "it has no intact snapshot either: %s; if no member's directory can be recovered, restore a backup"
        .formatted(Remedies.lostState(root));
  }

  private static boolean isIntact(Path snapshot) {
    try {
      SnapshotCheck.verify(
          snapshot, SnapshotNames.parse(String.valueOf(snapshot.getFileName())).orElseThrow());
      return true;
    } catch (TableException e) {
      if (!e.isOfDamage()) {
        throw e;
      }
      return false;
    }
  }
}
