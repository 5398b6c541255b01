package io.leasehold.store;

import io.leasehold.Internal;
import io.leasehold.store.admin.AuditLog;
import io.leasehold.store.admin.BackupSender;

/** The parts of a store that the server's HTTP port shares with the client port. */
@Internal
public record StoreInternals(StoreNode store) {

  /** Returns the audit log of this process. */
  public AuditLog auditLog() {
    return store.auditLog();
  }

  /** Returns the member's only sender of backups. */
  public BackupSender backupSender() {
    return store.replica().backupSender();
  }

  /** Returns a view of the store whose administrative requests are logged for a caller. */
  public StoreNode onBehalfOf(AuditLog caller) {
    return store.onBehalfOf(caller);
  }
}
