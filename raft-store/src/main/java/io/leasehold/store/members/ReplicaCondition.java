package io.leasehold.store.members;

import java.util.Optional;

/**
 * The state of a member's replica, as it reports it to its peers.
 *
 * @param problem why it does not serve, as a phrase that follows its name
 */
public record ReplicaCondition(long appliedIndex, Optional<String> problem) {}
