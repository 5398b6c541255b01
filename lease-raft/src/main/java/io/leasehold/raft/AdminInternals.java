package io.leasehold.raft;

import java.util.concurrent.CompletionStage;
import io.leasehold.store.codec.proto.AdminProtos.ClusterUsage;
import io.leasehold.Internal;
/**
 * The command line's requests that {@link ClusterAdmin} does not offer.
 *
 * @param admin an instance that this library created
 * @hidden
 */
@Internal
public record AdminInternals(ClusterAdmin admin) {

/** Returns the usage by identity. Needs the right of an admin or a monitor. */
public CompletionStage<ClusterUsage> clients() { return ((EndpointAdmin) admin).clients(); }
}
