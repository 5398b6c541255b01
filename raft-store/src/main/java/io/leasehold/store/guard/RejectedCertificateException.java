package io.leasehold.store.guard;

import java.security.cert.CertificateException;

/** Rejects a peer's certificate with a message that is complete, so it has no cause. */
final class RejectedCertificateException extends CertificateException {

  private static final long serialVersionUID = 1L;

  RejectedCertificateException(String message) {
    super(message);
  }
}
