package io.leasehold.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.leasehold.store.config.StoreConfig;
import io.leasehold.store.member.StoreNode;
import io.leasehold.store.member.storage.table.NativeLibrary;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class InterruptedStartIT {

  @Test
  void interruptedStartSaysSoAndCanBeRepeated(@TempDir Path directory) {
    Member self = FreeMembers.named("n1");
    StoreConfig config = StoreConfig.of("shop", "n1", List.of(self), directory);

    NativeLibrary.load(); // The first load of RocksDB can clear an interrupt.

    Thread.currentThread().interrupt();
    Throwable failure = catchThrowable(() -> StoreNode.start(config).close());

    assertThat(Thread.interrupted()).isTrue();
    assertThat(failure)
        .isInstanceOf(StoreStartException.class)
        .hasMessageContaining("its thread was interrupted")
        .hasMessageNotContaining("disk");
    StoreNode.start(config).close();
  }
}
