package io.leasehold.store.tls;

import java.security.cert.CertificateException;

/** Rejects a peer's certificate with a message that is complete, so it has no cause. */
public final class RejectedCertificateException extends CertificateException {

  private static final long serialVersionUID = 1L;

  public RejectedCertificateException(String message) {
    super(message);
  }
}
