package io.leasehold.store.member.peers;

import java.time.Duration;

/**
 * A follower's report that the leader is slow to commit its proposals. A follower that is itself
 * short of CPU time or behind with its log sends none; see {@code Fitness}.
 *
 * @param term the leader's term
 * @param waited the age of the follower's oldest proposal that has not committed
 * @param doublings how often the follower has doubled its limit for that age
 * @param replacing whether it has found a majority, and starts an election
 */
public record LeaderWait(long term, Duration waited, int doublings, boolean replacing) {}
