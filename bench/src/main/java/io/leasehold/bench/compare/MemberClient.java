package io.leasehold.bench.compare;

import java.nio.file.Path;

/** A client with its own session, which stays connected to one member. Thread-safe. */
public interface MemberClient extends AutoCloseable {

  Contender contender(String lease);

  /** Creates the recipes, if the store has them. */
  default RecipeLock recipeLock(String name) {
    throw new UnsupportedOperationException("this client has no recipes");
  }

  /** Blocks for a linearizable read of one lease. */
  boolean isHeld(String lease) throws Exception;

  /** Blocks until it has counted the leases whose names start with the prefix, by listing them. */
  int list(String prefix) throws Exception;

  /** Blocks until it has counted the holders and waiters of a queue or a recipe. */
  int contenders(String name) throws Exception;

  /** Reports each grant of a lease, from some time after this call until the client is closed. */
  void watch(String lease, Runnable onGrant) throws Exception;

  /** Blocks until it has saved a backup, if the store's clients can do so. */
  default void backup(Path file) throws Exception {
    throw new UnsupportedOperationException("this client saves no backups");
  }

  @Override
  void close();
}
