package io.leasehold.store.member;

import io.leasehold.store.member.peers.WorkState;
import io.leasehold.store.member.port.admin.BackupSender;
import io.leasehold.store.member.port.admission.Accounts;
import io.leasehold.store.member.port.admission.UsageReport;
import io.leasehold.store.member.storage.ReleasesFile;
import io.leasehold.store.protocol.AuditLog;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** The parts of a store that the server's HTTP port shares with the client port. */
public record StoreInternals(StoreNode store) {

  /** Returns the audit log of this process. */
  public AuditLog auditLog() {
    return store.auditLog();
  }

  /** Returns the member's only sender of backups. */
  public BackupSender backupSender() {
    return store.replica().backupSender();
  }

  /** Returns the member's rights, limits and usage by identity. */
  public Accounts accounts() {
    return store.replica().accounts();
  }

  /** Returns the record of the releases that this member could not commit when it closed. */
  public ReleasesFile releasesFile() {
    return new ReleasesFile(store.replica().directory().root(), store.node());
  }

  /** Returns the last token of the data from which this member was restored, or 0. */
  public long restoredToken() {
    return store.replica().directory().identity().origin().lastToken();
  }

  /** Whether nothing is known that would stop this failed member again. Blocks on I/O. */
  public boolean canRestart() {
    return store.replica().canRestart();
  }

  /**
   * Whether this node is a member, or only waits for its peers. False if it has lost its data, was
   * removed or was never added, and until a node without data has asked its peers. Never blocks.
   */
  public boolean isAccepted() {
    return store.replica().isAccepted();
  }

  /** Passes the usage to a listener every second. The listener must not block or throw. */
  public void onUsage(Consumer<UsageReport> listener) {
    store.replica().onUsage(listener);
  }

  /** Sets the source of what the other members learn about this one's work. It must not block. */
  public void reportWork(Supplier<WorkState> work) {
    store.replica().reportWork(work);
  }

  /**
   * Tells the other members that this one has finished its work, and blocks while the work of
   * another stopping member needs its vote, for up to that work's grace. The member keeps serving,
   * also as the leader, so call this before the close.
   */
  public void linger() {
    store.replica().linger();
  }

  /** Returns a view of the store whose administrative requests are logged for a caller. */
  public StoreNode onBehalfOf(AuditLog caller) {
    return store.onBehalfOf(caller);
  }
}
