package io.leasehold.store.member.peers;

import java.util.Optional;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.SslContext;

/** Creates channels for a caller that is no member. */
public final class TestChannels {

  private TestChannels() {}

  public static MemberChannels from(String peer, Optional<SslContext> tls) {
    return new MemberChannels(peer, Optional.empty(), tls, new Routes(System::nanoTime));
  }
}
