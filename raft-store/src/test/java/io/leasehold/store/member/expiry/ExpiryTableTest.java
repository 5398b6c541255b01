package io.leasehold.store.member.expiry;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.leasehold.store.core.Command;
import io.leasehold.store.core.ExpiryView;
import io.leasehold.store.member.storage.table.RocksLeaseTable;
import io.leasehold.store.member.storage.table.TableException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Which failures of an expiry scan stop the member. */
final class ExpiryTableTest {

  @TempDir Path root;
  private final List<TableException> stops = new ArrayList<>();
  @AutoClose private RocksLeaseTable table;

  @BeforeEach
  void open() {
    table = RocksLeaseTable.open(root.resolve("table"));
  }

  @Test
  void readErrorStopsTheMember() {
    TableException failure = new TableException("Input/output error");

    failScan(_ -> {
      throw failure;
    });

    assertThat(stops).containsExactly(failure);
  }

  @Test
  void closedTableDoesNot() {
    table.close();

    failScan(_ -> List.of());

    assertThat(stops).isEmpty();
  }

  @Test
  void tableThatIsReplacedDuringTheScanDoesNot() {
    failScan(view -> {
      table.close();
      table = RocksLeaseTable.open(root.resolve("snapshot"));
      var _ = view.revoked();
      return List.of();
    });

    assertThat(stops).isEmpty();
  }

  @Test
  void damageDoesNot() {
    failScan(_ -> {
      TableException damage = TableException.corrupt("checksum mismatch", null);
      table.recordDamage(damage);
      throw damage;
    });

    assertThat(stops).isEmpty();
  }

  private void failScan(Function<ExpiryView, List<Command>> scan) {
    assertThatThrownBy(() -> new ExpiryTable(() -> table, stops::add).look(scan))
        .isInstanceOf(TableException.class);
  }
}
