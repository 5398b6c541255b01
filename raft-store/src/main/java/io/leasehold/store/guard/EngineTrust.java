package io.leasehold.store.guard;

import java.net.Socket;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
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

  /** Returns the currently trusted CAs. */
  final X509TrustManager authorities() {
    return authorities.get();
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

  @Override
  public X509Certificate[] getAcceptedIssuers() {
    return authorities().getAcceptedIssuers();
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
