package io.leasehold.store.member.storage.table;

import org.jspecify.annotations.Nullable;
import org.rocksdb.RocksDBException;
import org.rocksdb.Status;

/** The table is closed, corrupt or of an unsupported format, or I/O failed. The node must stop. */
public final class TableException extends RuntimeException {

  private static final long serialVersionUID = 1L;

  private final boolean corrupt;

  private TableException(String message, @Nullable Throwable cause, boolean corrupt) {
    super(message, cause);
    this.corrupt = corrupt;
  }

  TableException(String message, @Nullable Throwable cause) {
    this(message, cause, false);
  }

  public TableException(String message) {
    this(message, null);
  }

  /** Reports positively identified corruption. Only then may users be told to replace the table. */
  public static TableException corrupt(String message, @Nullable Throwable cause) {
    return new TableException(message, cause, true);
  }

  /** Whether the table's files are known to be corrupt. */
  public boolean isOfDamage() {
    Status status = status();
    return corrupt || (status != null && status.getCode() == Status.Code.Corruption);
  }

  public boolean isOutOfSpace() {
    Status status = status();
    return status != null && status.getSubCode() == Status.SubCode.NoSpace;
  }

  private @Nullable Status status() {
    return getCause() instanceof RocksDBException cause ? cause.getStatus() : null;
  }
}
