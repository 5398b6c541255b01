package io.leasehold.store.member.connections;

import io.leasehold.store.PeerRefusal;
import java.nio.charset.StandardCharsets;
import org.apache.ratis.thirdparty.io.netty.buffer.ByteBuf;
import org.apache.ratis.thirdparty.io.netty.channel.ChannelHandlerContext;
import org.apache.ratis.thirdparty.io.netty.channel.ChannelInboundHandlerAdapter;
import org.apache.ratis.thirdparty.io.netty.util.ReferenceCountUtil;

/** Rejects connections without the HTTP/2 preface. Confined to the connection's event loop. */
final class PrefaceCheck extends ChannelInboundHandlerAdapter {

  /** The first bytes that an HTTP/2 client sends (RFC 9113, section 3.4). */
  private static final byte[] PREFACE =
      "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n".getBytes(StandardCharsets.US_ASCII);

  /** The first byte of a TLS connection (RFC 8446, section 5.1). */
  private static final byte TLS_HANDSHAKE = 0x16;

  private final Connection connection;
  private int matched;
  private boolean refused;

  PrefaceCheck(Connection connection) {
    this.connection = connection;
  }

  @Override
  public void channelRead(ChannelHandlerContext context, Object message) {
    if (refused) {
      ReferenceCountUtil.release(message);
      return;
    }
    if (message instanceof ByteBuf bytes && !matches(bytes)) {
      refused = true;
      boolean isTls = matched == 0 && bytes.getByte(bytes.readerIndex()) == TLS_HANDSHAKE;
      bytes.release();
      if (isTls) {
        connection.refused(PeerRefusal.TLS, "it begins with a TLS handshake");
      } else {
        connection.refused(PeerRefusal.UNREADABLE, "the first bytes are not the HTTP/2 preface");
      }
      var _ = context.close();
      return;
    }
    if (matched == PREFACE.length) {
      connection.known();
      context.pipeline().remove(this);
    }
    context.fireChannelRead(message);
  }

  private boolean matches(ByteBuf bytes) {
    for (int i = bytes.readerIndex(); i < bytes.writerIndex() && matched < PREFACE.length; i++) {
      if (bytes.getByte(i) != PREFACE[matched]) {
        return false;
      }
      matched++;
    }
    return true;
  }
}
