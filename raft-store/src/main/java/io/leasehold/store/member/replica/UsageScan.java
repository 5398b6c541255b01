package io.leasehold.store.member.replica;

import io.leasehold.internal.concurrent.Threads;
import io.leasehold.store.config.Resource;
import io.leasehold.store.logging.QueuedLogger;
import io.leasehold.store.member.port.admission.Accounts;
import io.leasehold.store.member.port.admission.Tally;
import io.leasehold.store.member.storage.table.TableException;
import io.leasehold.store.member.storage.table.TableReader;
import io.leasehold.store.protocol.LeaseReading;
import java.util.List;
import java.util.function.Consumer;

/**
 * Counts the sessions and leases of each identity in a table that was just opened. The scan has its
 * own thread and view, so the log is applied meanwhile.
 */
final class UsageScan {

  private static final QueuedLogger LOG = QueuedLogger.of(UsageScan.class);

  /** Bounds the memory of the scan, and how long closing the table waits for it. */
  private static final int PAGE_SIZE = 1_000;

  private UsageScan() {}

  /** Call it before the next entry is applied. Closes the view when done. */
  static void start(String node, TableReader view, Accounts accounts) {
    Consumer<Tally> result = accounts.recount();
    Runnable scan = () -> scan(node, view, result);
    if (!Threads.tryStart(Threads.daemon("leasehold-" + node + "-usage", scan))) {
      scan.run();
    }
  }

  private static void scan(String node, TableReader view, Consumer<Tally> result) {
    Tally tally = new Tally();
    try (view) {
      view.sessions().forEach(session -> tally.addForNode(session.node(), Resource.SESSIONS, 1));
      List<LeaseReading> page =
          tally.identities().isEmpty() ? List.of() : view.page("", "", PAGE_SIZE);
      while (!page.isEmpty()) {
        page.forEach(row -> tally.addForNode(row.lease().holder().node(), Resource.LEASES, 1));
        page = view.page("", page.getLast().lease().name(), PAGE_SIZE);
      }
    } catch (TableException e) {
      // Expected when the node closes, or installs a snapshot, which starts another scan.
      LOG.info("node {} stopped counting the usage by identity: {}", node, e.getMessage());
    } finally {
      result.accept(tally);
    }
  }
}
