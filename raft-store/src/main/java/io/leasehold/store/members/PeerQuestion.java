package io.leasehold.store.members;

import java.time.Duration;
import java.util.Map;

/**
 * A request for {@link PeerInfo}.
 *
 * @param heedsBootstrap whether the caller understands {@link PeerInfo#mayBootstrap}
 * @param replacements the caller's {@link ReplacementLimit#ages}
 */
record PeerQuestion(boolean heedsBootstrap, Map<String, Duration> replacements) {

  static final PeerQuestion PLAIN = new PeerQuestion(true, Map.of());
}
