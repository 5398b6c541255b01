package io.leasehold.store.member.peers;

import java.time.Duration;
import java.util.Map;
import java.util.Optional;

/**
 * A request for {@link PeerInfo}.
 *
 * @param replacements the caller's {@code ReplacementLimit.ages()}
 * @param caller the caller's description of itself, if it polls a member or discovers the cluster
 * @param stopping whether the caller is shutting down gracefully
 */
public record PeerQuestion(
    Map<String, Duration> replacements, Optional<PeerInfo> caller, boolean stopping) {

  static final PeerQuestion PLAIN = new PeerQuestion(Map.of(), Optional.empty(), false);
}
