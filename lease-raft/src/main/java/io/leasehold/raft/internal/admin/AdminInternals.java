package io.leasehold.raft.internal.admin;

import io.leasehold.Internal;
import io.leasehold.raft.ClusterAdmin;
import io.leasehold.store.protocol.proto.AdminProtos.ClusterUsage;
import java.util.concurrent.CompletionStage;

/**
 * The command line's requests that {@link ClusterAdmin} does not offer.
 *
 * @param admin an instance that this library created
 * @hidden
 */
@Internal
public record AdminInternals(ClusterAdmin admin) {

  /** Returns the usage by identity. Needs the right of an admin or a monitor. */
  public CompletionStage<ClusterUsage> clients() {
    return ((EndpointAdmin) admin).clients();
  }
}
