package io.leasehold.store.members;

import java.time.Duration;
import java.util.Map;
import java.util.Optional;

/**
 * A request for {@link PeerInfo}.
 *
 * @param heedsBootstrap whether the caller understands {@link PeerInfo#mayBootstrap}
 * @param replacements the caller's {@link ReplacementLimit#ages}
 * @param caller the caller's description of itself, if it expects a member at this address
 * @param stopping whether the caller is shutting down gracefully
 */
record PeerQuestion(
    boolean heedsBootstrap,
    Map<String, Duration> replacements,
    Optional<PeerInfo> caller,
    boolean stopping) {

  static final PeerQuestion PLAIN = new PeerQuestion(true, Map.of(), Optional.empty(), false);
}
