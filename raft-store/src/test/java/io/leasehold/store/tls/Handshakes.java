package io.leasehold.store.tls;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import java.util.List;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLEngineResult.HandshakeStatus;
import javax.net.ssl.SSLException;
import org.apache.ratis.thirdparty.io.netty.buffer.UnpooledByteBufAllocator;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.SslContext;

/** TLS handshakes in memory. The caller addresses 127.0.0.1:2. */
final class Handshakes {

  private Handshakes() {}

  /** Completes a handshake, including the session ticket, and returns the local engine. */
  static SSLEngine complete(SslContext local, SslContext peer) throws SSLException {
    SSLEngine here = begin(local);
    SSLEngine there = begin(peer);
    ByteBuffer outbound = ByteBuffer.allocate(1 << 16);
    ByteBuffer inbound = ByteBuffer.allocate(1 << 16);
    int moved;
    do {
      moved = step(here, inbound, outbound) + step(there, outbound, inbound);
    } while (moved > 0);
    assertThat(List.of(here.getHandshakeStatus(), there.getHandshakeStatus()))
        .containsOnly(HandshakeStatus.NOT_HANDSHAKING);
    return here;
  }

  private static SSLEngine begin(SslContext context) throws SSLException {
    SSLEngine engine =
        context.isClient()
            ? context.newEngine(UnpooledByteBufAllocator.DEFAULT, "127.0.0.1", 2)
            : context.newEngine(UnpooledByteBufAllocator.DEFAULT);
    engine.beginHandshake();
    return engine;
  }

  /** Reads and writes at most one record, and returns the number of bytes. */
  private static int step(SSLEngine engine, ByteBuffer in, ByteBuffer out) throws SSLException {
    int read = engine.unwrap(in.flip(), ByteBuffer.allocate(1 << 15)).bytesConsumed();
    in.compact();
    for (Runnable task = engine.getDelegatedTask();
        task != null;
        task = engine.getDelegatedTask()) {
      task.run();
    }
    return read + engine.wrap(ByteBuffer.allocate(0), out).bytesProduced();
  }
}
