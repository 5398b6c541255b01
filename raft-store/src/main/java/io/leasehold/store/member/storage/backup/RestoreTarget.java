package io.leasehold.store.member.storage.backup;

import io.leasehold.LeaseLimits;
import io.leasehold.store.config.StoreConfig;
import io.leasehold.store.member.storage.ClusterOrigin;
import io.leasehold.store.member.storage.DataDirectory;
import io.leasehold.store.member.storage.FolderLock;
import io.leasehold.store.member.storage.NodeIdentity;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;

/** The empty data directory that a restore or recovery fills. Rolls back unless committed. */
final class RestoreTarget implements AutoCloseable {

  private final DataDirectory directory;
  private boolean committed;

  RestoreTarget(StoreConfig config) {
    directory = DataDirectory.openEmpty(config);
  }

  Path table() {
    return directory.table();
  }

  /**
   * Writes the identity file, without which no node starts on this directory.
   *
   * @param wait see {@link ClusterOrigin#holderWait}
   * @return the token floor; see {@link TokenBase#above}
   */
  long commit(String originName, long lastToken, Duration age, Duration wait, Clock wallClock)
      throws IOException {
    long tokenFloor = TokenBase.above(lastToken, age, wallClock);
    if (tokenFloor < 0 || tokenFloor > NodeIdentity.TOKEN_FLOOR_MAX) {
      throw new IOException("fencing token " + tokenFloor + " is out of range");
    }
    if (wait.compareTo(LeaseLimits.TTL_MAX) > 0) {
      throw new IOException("TTL " + wait + " is out of range");
    }
    directory.begin(
        new ClusterOrigin(
            originName, tokenFloor, wallClock.instant().getEpochSecond(), lastToken, wait));
    committed = true;
    return tokenFloor;
  }

  @Override
  public void close() throws IOException {
    try (directory) {
      if (!committed) {
        directory.clear();
        Files.deleteIfExists(directory.root().resolve(FolderLock.FILE));
      }
    }
  }
}
