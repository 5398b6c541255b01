package io.leasehold.store;

import io.leasehold.store.config.StoreConfig;
import io.leasehold.store.member.StoreNode;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;

/** Creates members of a new cluster that does not wait for the old one's holders. */
final class WithoutWait {

  private WithoutWait() {}

  static BackupContents restore(Path backup, StoreConfig config) {
    return StoreNode.restore(backup, config, Optional.of(Duration.ZERO)).contents();
  }

  static RecoveryReport recover(Path survivor, StoreConfig config) {
    return StoreNode.recover(survivor, config, Optional.of(Duration.ZERO));
  }
}
