package io.leasehold.store;

import io.leasehold.store.config.StoreConfig;
import io.leasehold.store.member.StoreNode;
import java.nio.file.Path;
import java.util.List;

/**
 * Starts one-member clusters without the wait for calls from an existing cluster, which takes 2 s.
 * Use it only for a member on a new port from {@link FreeMembers}.
 */
public final class SingleNodes {

  private SingleNodes() {}

  /** Returns the configuration of a cluster that has only n1, on a new port. */
  public static StoreConfig alone(String cluster, Path directory) {
    return StoreConfig.of(cluster, "n1", List.of(FreeMembers.named("n1")), directory);
  }

  public static StoreNode start(StoreConfig config) {
    return StoreNode.start(config.withEphemeralPort());
  }
}
