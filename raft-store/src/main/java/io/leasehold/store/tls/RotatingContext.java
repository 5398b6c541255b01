package io.leasehold.store.tls;

import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.function.Supplier;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLSessionContext;
import org.apache.ratis.thirdparty.io.grpc.netty.GrpcSslContexts;
import org.apache.ratis.thirdparty.io.netty.buffer.ByteBufAllocator;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.ApplicationProtocolNegotiator;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.ClientAuth;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.SslContext;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.SslContextBuilder;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.SslProvider;

/**
 * A mutual TLS 1.3 context that resumes a session only while its certificate check still holds.
 * Thread-safe.
 *
 * <p>The JDK skips the trust manager when it resumes, and cannot revoke a ticket. Its sessions and
 * ticket keys belong to one context, so this class replaces that context when the files change or a
 * certificate that it has accepted expires. Peers then fall back to a full handshake on the same
 * connection. Rejecting a session after its resumption would instead lock out a peer that has
 * renewed its certificate, because each resumption issues another ticket for the old one.
 */
final class RotatingContext extends SslContext {

  private static final String TLS_1_3 = "TLSv1.3";

  private final Supplier<SslContextBuilder> builder;
  private final EngineTrust trust;
  private final InstantSource wallClock;
  private volatile Generation generation;

  private record Generation(SslContext context, AcceptedDates dates) {}

  private RotatingContext(
      Supplier<SslContextBuilder> builder, EngineTrust trust, InstantSource wallClock) {
    this.builder = builder;
    this.trust = trust;
    this.wallClock = wallClock;
    this.generation = newGeneration();
  }

  static RotatingContext outgoing(KeyManager keys, EngineTrust trust, InstantSource wallClock) {
    return new RotatingContext(
        () -> SslContextBuilder.forClient().keyManager(keys), trust, wallClock);
  }

  static RotatingContext incoming(KeyManager keys, EngineTrust trust, InstantSource wallClock) {
    return new RotatingContext(
        () -> SslContextBuilder.forServer(keys).clientAuth(ClientAuth.REQUIRE), trust, wallClock);
  }

  /** Ends the resumption of all sessions. Call it after a change of the keys or the trusted CAs. */
  synchronized void rotate() {
    generation = newGeneration();
  }

  private synchronized SslContext current() {
    if (!generation.dates().includes(wallClock.instant())) {
      rotate();
    }
    return generation.context();
  }

  private Generation newGeneration() {
    AcceptedDates dates = new AcceptedDates(trust, wallClock);
    SslContextBuilder configured = GrpcSslContexts.configure(builder.get(), SslProvider.JDK);
    try {
      return new Generation(configured.trustManager(dates).protocols(TLS_1_3).build(), dates);
    } catch (SSLException e) {
      throw new IllegalStateException("this JVM does not support " + TLS_1_3, e);
    }
  }

  @Override
  public SSLEngine newEngine(ByteBufAllocator allocator) {
    return current().newEngine(allocator);
  }

  @Override
  public SSLEngine newEngine(ByteBufAllocator allocator, String peerHost, int peerPort) {
    return current().newEngine(allocator, peerHost, peerPort);
  }

  @Override
  public boolean isClient() {
    return generation.context().isClient();
  }

  @Override
  public List<String> cipherSuites() {
    return generation.context().cipherSuites();
  }

  @Override
  @SuppressWarnings("deprecation") // The method is abstract, and gRPC calls it.
  public ApplicationProtocolNegotiator applicationProtocolNegotiator() {
    return generation.context().applicationProtocolNegotiator();
  }

  @Override
  public SSLSessionContext sessionContext() {
    return generation.context().sessionContext();
  }

  /** Delegates the checks, and records the period in which all accepted chains stay valid. */
  private static final class AcceptedDates extends EngineTrust {

    private final EngineTrust trust;
    private final InstantSource wallClock;
    private Instant start = Instant.MIN;
    private Instant end = Instant.MAX;

    AcceptedDates(EngineTrust trust, InstantSource wallClock) {
      super(() -> trust);
      this.trust = trust;
      this.wallClock = wallClock;
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String authType, SSLEngine engine)
        throws CertificateException {
      Instant before = wallClock.instant();
      trust.checkClientTrusted(chain, authType, engine);
      narrow(chain, before);
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String authType, SSLEngine engine)
        throws CertificateException {
      Instant before = wallClock.instant();
      trust.checkServerTrusted(chain, authType, engine);
      narrow(chain, before);
    }

    /**
     * Narrows the period to the certificate start or expiry dates nearest before and after {@code
     * checkedAt}. Intersecting the validity periods would let one unused, expired certificate in a
     * peer's bundle end resumption for all peers.
     */
    private synchronized void narrow(X509Certificate[] chain, Instant checkedAt) {
      for (X509Certificate certificate : chain) {
        Instant expired = certificate.getNotAfter().toInstant().plusMillis(1);
        for (Instant date : List.of(certificate.getNotBefore().toInstant(), expired)) {
          if (date.isAfter(checkedAt)) {
            end = date.isBefore(end) ? date : end;
          } else {
            start = date.isAfter(start) ? date : start;
          }
        }
      }
    }

    synchronized boolean includes(Instant now) {
      return !now.isBefore(start) && now.isBefore(end);
    }
  }
}
