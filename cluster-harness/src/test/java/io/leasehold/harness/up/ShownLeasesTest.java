package io.leasehold.harness.up;

import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.harness.wire.HolderView;
import io.leasehold.harness.wire.LeaseRow;
import java.util.List;
import org.junit.jupiter.api.Test;

final class ShownLeasesTest {

  private static final HolderView WORKER = new HolderView("n1#1f", "n1");
  private static final HolderView USER = new HolderView("a", "n2");

  private final ShownLeases shown =
      ShownLeases.of(
          List.of(
              row("orders/partitions/0", WORKER, 2),
              row("orders/partitions/2", USER, 3),
              row("orders/workers/n1#1f", WORKER, 1),
              row("printer", WORKER, 4)));

  @Test
  void onlyTheLeasesOfThePartitionWorkersAreNotListed() {
    assertThat(shown.rows())
        .extracting(LeaseRow::name)
        .containsExactly("orders/partitions/2", "printer");
    assertThat(shown.held()).isEqualTo(2);
  }

  @Test
  void everyPartitionIsShownWithItsHolderOrAsUnassigned() {
    assertThat(shown.partitions())
        .hasSize(PartitionWorker.COUNT)
        .startsWith(
            new ShownPartition("orders/partitions/0", WORKER, 2L, true),
            new ShownPartition("orders/partitions/1", null, null, false),
            new ShownPartition("orders/partitions/2", USER, 3L, false));
  }

  private static LeaseRow row(String name, HolderView holder, long token) {
    return new LeaseRow(name, holder, token, 3000L, 2000L, 0, false);
  }
}
