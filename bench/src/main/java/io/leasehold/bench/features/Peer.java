package io.leasehold.bench.features;

import io.leasehold.bench.compare.Contender;
import io.leasehold.bench.compare.MemberClient;
import io.leasehold.bench.compare.Store;

/** Another store that has some of the features. */
public interface Peer extends Store {

  boolean offers(Feature feature, Via via);

  /** Returns a contender that calls a member over HTTP, if the store offers locks in that way. */
  default Contender httpContender(int port, String lease) {
    throw new UnsupportedOperationException(name() + " has no HTTP API");
  }

  /** Like {@link MemberClient#isHeld}, if the store offers lookups over HTTP. */
  default boolean isHeldOverHttp(int port, String lease) {
    throw new UnsupportedOperationException(name() + " has no HTTP API");
  }

  /**
   * Returns the command for a feature that is offered on the command line, with spaces between its
   * words.
   *
   * @param name a new name for a lease or a file
   */
  default String command(Feature feature, String address, String name) {
    throw new UnsupportedOperationException(name() + " has no commands");
  }
}
