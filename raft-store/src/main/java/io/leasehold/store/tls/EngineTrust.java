package io.leasehold.store.tls;

import java.net.Socket;
import java.security.cert.CertPathValidatorException;
import java.security.cert.CertPathValidatorException.BasicReason;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.function.Supplier;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.X509ExtendedTrustManager;
import javax.net.ssl.X509TrustManager;

/**
 * Rejects every peer. Subclasses override the {@link SSLEngine} checks for the roles they accept.
 */
abstract class EngineTrust extends X509ExtendedTrustManager {

  private final Supplier<X509TrustManager> authorities;

  EngineTrust(Supplier<X509TrustManager> authorities) {
    this.authorities = authorities;
  }

  /** Checks a client's chain against the currently trusted CAs. */
  final void requireTrustedClient(X509Certificate[] chain, String authType)
      throws CertificateException {
    try {
      authorities.get().checkClientTrusted(chain, authType);
    } catch (CertificateException e) {
      throw withDates(e, chain[0]);
    } catch (RuntimeException e) {
      throw ofNameConstraints(chain, e);
    }
  }

  /** Checks a server's chain against the currently trusted CAs. */
  final void requireTrustedServer(X509Certificate[] chain, String authType)
      throws CertificateException {
    try {
      authorities.get().checkServerTrusted(chain, authType);
    } catch (CertificateException e) {
      throw withDates(e, chain[0]);
    } catch (RuntimeException e) {
      throw ofNameConstraints(chain, e);
    }
  }

  /** Turns the JDK's failure on a name constraint into a rejection, and rethrows any other. */
  private static CertificateException ofNameConstraints(
      X509Certificate[] chain, RuntimeException e) {
    ChainRejection rejection =
        ChainRejection.ofNameConstraints(List.of(chain), e).orElseThrow(() -> e);
    return new RejectedCertificateException(rejection.cause() + ": " + rejection.remedy());
  }

  /** Replaces the JDK's "NotAfter: …" and "NotBefore: …", which name no certificate. */
  private static CertificateException withDates(CertificateException e, X509Certificate peer) {
    if (!(e.getCause() instanceof CertPathValidatorException invalid)
        || invalid.getIndex() < 0
        || !(invalid.getCertPath().getCertificates().get(invalid.getIndex())
            instanceof X509Certificate certificate)) {
      return e;
    }
    String kind =
        certificate.equals(peer)
            ? "the certificate"
            : "the intermediate certificate " + NodeNames.subject(certificate);
    var period = Validity.Period.of(kind + " of " + NodeNames.describe(peer), certificate);
    if (invalid.getReason() == BasicReason.EXPIRED) {
      return new RejectedCertificateException(period.expired());
    }
    return invalid.getReason() == BasicReason.NOT_YET_VALID
        ? new RejectedCertificateException(period.notYetValid())
        : e;
  }

  @Override
  public void checkClientTrusted(X509Certificate[] chain, String authType, SSLEngine engine)
      throws CertificateException {
    throw new CertificateException("incoming connections are not accepted");
  }

  @Override
  public void checkServerTrusted(X509Certificate[] chain, String authType, SSLEngine engine)
      throws CertificateException {
    throw new CertificateException("outgoing connections are not accepted");
  }

  /**
   * Returns the CAs whose names a handshake sends, so that a caller with several certificates can
   * choose one. Returns none if the names would fail the handshake; any certificate may then be
   * sent.
   */
  @Override
  public X509Certificate[] getAcceptedIssuers() {
    X509Certificate[] all = authorities.get().getAcceptedIssuers();
    return HandshakeLimits.namesFit(all) ? all : new X509Certificate[0];
  }

  @Override
  public void checkClientTrusted(X509Certificate[] chain, String authType, Socket socket)
      throws CertificateException {
    throw new CertificateException("only SSLEngine connections are supported");
  }

  @Override
  public void checkServerTrusted(X509Certificate[] chain, String authType, Socket socket)
      throws CertificateException {
    throw new CertificateException("only SSLEngine connections are supported");
  }

  @Override
  public void checkClientTrusted(X509Certificate[] chain, String authType)
      throws CertificateException {
    throw new CertificateException("only SSLEngine connections are supported");
  }

  @Override
  public void checkServerTrusted(X509Certificate[] chain, String authType)
      throws CertificateException {
    throw new CertificateException("only SSLEngine connections are supported");
  }
}
