package io.leasehold.store.member.ratis;

import java.util.UUID;
import org.apache.ratis.protocol.ClientId;

/**
 * The first half of a proposal's client id, which tells the leader the member that sent it. It is
 * only a hint: two names may have the same tag.
 */
public record ProposerTag(long bits) {

  public static ProposerTag of(String member) {
    return new ProposerTag(member.hashCode());
  }

  static ProposerTag of(ClientId id) {
    return new ProposerTag(id.toByteString().asReadOnlyByteBuffer().getLong());
  }

  /** The random half keeps Ratis' retry cache from confusing two runs of a member. */
  ClientId newClientId() {
    return ClientId.valueOf(new UUID(bits, UUID.randomUUID().getLeastSignificantBits()));
  }
}
