package io.leasehold.store;

import io.leasehold.store.config.StoreConfig;
import io.leasehold.store.member.StoreNode;

/**
 * Starts one-member clusters without the wait for calls from an existing cluster, which takes 2 s.
 * Use it only for a member on a new port from {@link FreeMembers}.
 */
public final class SingleNodes {

  private SingleNodes() {}

  public static StoreNode start(StoreConfig config) {
    return StoreNode.start(config.withEphemeralPort());
  }
}
