package io.leasehold.store.member.files;

import io.leasehold.store.config.StoreConfig;
import java.nio.file.Path;

/** Paths and space requirements of a data directory. */
public final class Layout {

  /** The free space that a node needs to start. */
  public static final long FREE_BYTES_MIN = 8 << 20;

  public static final String IDENTITY_FILE = "node.properties";

  private Layout() {}

  /** Returns the absolute path of a node's data directory. */
  public static Path root(StoreConfig config) {
    return config.folder().toAbsolutePath().normalize();
  }

  /** Returns the directory of the Raft log, vote and snapshots. */
  public static Path raft(Path root) {
    return root.resolve("raft");
  }

  public static Path table(Path root) {
    return root.resolve("table");
  }
}
