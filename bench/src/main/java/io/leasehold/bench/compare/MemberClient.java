package io.leasehold.bench.compare;

import io.leasehold.bench.load.Contender;

/** A client with its own session, which stays connected to one member. Thread-safe. */
public interface MemberClient extends AutoCloseable {

  Contender contender(String lease);

  /** Blocks until it has read a lease, with the consistency that is the store's default. */
  void read(String lease) throws Exception;

  /** Creates the recipes, if the store {@linkplain Store#hasRecipes has them}. */
  default RecipeLock recipeLock(String name) {
    throw new UnsupportedOperationException("this client has no recipes");
  }

  @Override
  void close();
}
