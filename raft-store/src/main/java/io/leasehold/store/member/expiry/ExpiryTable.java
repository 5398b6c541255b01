package io.leasehold.store.member.expiry;

import io.leasehold.store.core.Command;
import io.leasehold.store.core.ExpiryView;
import io.leasehold.store.member.health.CorruptionStepDown;
import io.leasehold.store.member.storage.FileDescriptors;
import io.leasehold.store.member.storage.table.RocksLeaseTable;
import io.leasehold.store.member.storage.table.TableException;
import io.leasehold.store.member.storage.table.TableReader;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Runs the leader's expiry scans on the current table. A read error stops the member, as it does on
 * the apply thread, so that the next leader expires the leases. Thread-safe.
 *
 * <p>Three causes only fail the scan. A closed table is being replaced, or its member is stopping.
 * A damaged table has its own warning and {@link CorruptionStepDown}. A lack of file descriptors
 * may pass, and {@link StalledExpiryWarning} reports it otherwise.
 *
 * @param stop stops the member
 */
public record ExpiryTable(Supplier<RocksLeaseTable> current, Consumer<TableException> stop)
    implements ExpiryProposer.Table {

  @Override
  public List<Command> look(Function<ExpiryView, List<Command>> question) {
    RocksLeaseTable table = current.get(); // Once, because a snapshot may replace it meanwhile.
    try (TableReader view = table.reader()) {
      return question.apply(view);
    } catch (TableException e) {
      if (table.isOpen() && table.damage().isEmpty() && !FileDescriptors.areExhausted()) {
        stop.accept(e);
      }
      throw e;
    }
  }
}
