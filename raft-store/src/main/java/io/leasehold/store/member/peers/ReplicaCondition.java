package io.leasehold.store.member.peers;

import java.time.Duration;
import java.util.Optional;

/**
 * The state of a member's replica, as it reports it to its peers.
 *
 * @param problem why it does not serve or could not restart, as a phrase that follows its name
 * @param syncTime the slowest of its latest log syncs; empty before the first
 * @param medianSyncTime the median of those syncs; zero before the first
 * @param avoidsLeadership whether it would be likely to give leadership away again
 * @param damagedTable whether it knows of corruption in its table. It serves until an entry needs a
 *     corrupt block
 * @param leaderWait empty unless it is a fit follower that waits
 */
public record ReplicaCondition(
    long appliedIndex,
    Optional<String> problem,
    Optional<Duration> syncTime,
    Duration medianSyncTime,
    boolean avoidsLeadership,
    boolean damagedTable,
    Optional<LeaderWait> leaderWait) {}
