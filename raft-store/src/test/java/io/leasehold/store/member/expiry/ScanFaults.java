package io.leasehold.store.member.expiry;

import io.leasehold.store.member.storage.table.TableException;
import java.lang.reflect.Field;

/** Injects faults into the expiry scans of a running member. */
public final class ScanFaults {

  private ScanFaults() {}

  /** Makes each later scan fail like a read of a bad disk block. */
  public static void failReads(Object proposer) throws ReflectiveOperationException {
    Field field = ExpiryProposer.class.getDeclaredField("table");
    field.setAccessible(true);
    ExpiryProposer.Table real = (ExpiryProposer.Table) field.get(proposer);
    ExpiryProposer.Table failing =
        _ ->
            real.look(_ -> {
              throw new TableException("Input/output error");
            });
    field.set(proposer, failing);
  }
}
