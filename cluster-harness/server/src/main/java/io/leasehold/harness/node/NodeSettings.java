package io.leasehold.harness.node;

import io.leasehold.Internal;
import io.leasehold.harness.HostPort;
import io.leasehold.raft.MemberConfig;
import java.util.Optional;

/**
 * What a node runs and serves.
 *
 * @param member the configuration of its member
 * @param http the address of the HTTP API
 * @param httpToken the bearer token that changes over HTTP require; empty if they require none
 */
@Internal
public record NodeSettings(MemberConfig member, HostPort http, Optional<String> httpToken) {

  /** Omits the token. */
  @Override
  public String toString() {
    return "NodeSettings[%s, http=%s]".formatted(member, http);
  }
}
