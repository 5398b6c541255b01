package io.leasehold.store.tls;

import io.leasehold.internal.text.Quoted;
import io.leasehold.store.TlsFiles;
import java.security.cert.CertificateException;
import java.security.cert.CertificateNotYetValidException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.apache.ratis.thirdparty.com.google.common.base.Throwables;

/**
 * Compares changed TLS files with those in use. Established connections are not checked again, so a
 * bad renewal would otherwise show only at the next restart of a member. Reads no file.
 */
record Renewal(PemFiles previous, PemFiles next, TlsFiles files, Instant now) {

  /**
   * Returns why a client should keep its previous files. It cannot see which CAs the members trust.
   * Its own trusted file stands for theirs only if that file accepts its previous certificate.
   */
  Optional<String> clientProblem(String cluster) {
    if (!mayKeepPrevious()) {
      return Optional.empty();
    }
    Optional<String> invalid = Validity.of(next, files).problem(now).map(Quoted::line);
    if (invalid.isPresent() || clientRejection(previous, cluster).isPresent()) {
      return invalid;
    }
    return clientRejection(next, cluster);
  }

  private Optional<String> clientRejection(PemFiles pem, String cluster) {
    return failure(pem, pem)
        .map(failure -> ChainRejection.ofClient(pem, failure))
        .or(() -> ChainRejection.ofClientCertificate(pem.chain().getFirst()))
        .or(() -> memberName(pem, cluster))
        .map(rejection -> rejection.describe(files))
        .or(() -> HandshakeLimits.chainProblem(pem, files).map(Quoted::line));
  }

  /** Other names cannot be checked, because only the members have the clients' identity mapping. */
  private static Optional<ChainRejection> memberName(PemFiles pem, String cluster) {
    return NodeNames.hasMemberUri(pem.chain().getFirst(), cluster)
        ? Optional.of(new ChainRejection("it names a member", "install a client's certificate"))
        : Optional.empty();
  }

  /**
   * Returns why members reject a client's new certificate, whichever CAs they trust. Such files can
   * still be loaded, as after the previous certificate has expired.
   */
  Optional<String> clientDefect() {
    return ChainRejection.ofClientCertificate(next.chain().getFirst())
        .map(rejection -> rejection.describe(files));
  }

  /** Returns why a member should keep its previous files, although it would start with the new. */
  Optional<String> memberProblem() {
    return HandshakeLimits.chainProblem(next, files)
        .filter(_ -> mayKeepPrevious())
        .filter(_ -> HandshakeLimits.chainProblem(previous, files).isEmpty());
  }

  /** An invalid certificate is not worth keeping, and a removed CA must not stay trusted. */
  private boolean mayKeepPrevious() {
    return Validity.of(previous, files).problem(now).isEmpty()
        && Set.copyOf(next.trusted()).containsAll(previous.trusted());
  }

  /**
   * Returns a warning if the CA is replaced in one step. Such files must still be loaded, or the
   * last renewal could not end the split between the two CAs.
   */
  Optional<String> caWarning() {
    return failure(previous, next).isPresent() && (previousRejectsNext() || shareNoCa())
        ? Optional.of(
            "the CA in %s was replaced in one step, so connections to peers with the previous files will fail, and a restart may lose leases: put both CAs in the trusted file of every member and client until all certificates are renewed"
                .formatted(CopiedFiles.describe(files.trusted())))
        : Optional.empty();
  }

  private boolean previousRejectsNext() {
    return failure(next, previous).isPresent() && failure(previous, previous).isEmpty();
  }

  /** Covers a client whose certificate has a separate CA, or is renewed after its trusted file. */
  private boolean shareNoCa() {
    return !anyIsCovered(previous.trusted(), next.trusted())
        && !anyIsCovered(next.trusted(), previous.trusted());
  }

  /** Whether any of the CAs has the key of a trusted one, or was issued by one. */
  private static boolean anyIsCovered(List<X509Certificate> cas, List<X509Certificate> trusted) {
    return cas.stream()
        .anyMatch(ca ->
            trusted.stream().anyMatch(each -> each.getPublicKey().equals(ca.getPublicKey()))
                || Validity.issuer(ca, trusted).isPresent());
  }

  /**
   * Returns why a peer with the second files would reject a caller with the first. A start date in
   * the future passes by itself, and is left to {@link Validity}.
   */
  private static Optional<Exception> failure(PemFiles caller, PemFiles peer) {
    X509Certificate[] chain = caller.chain().toArray(X509Certificate[]::new);
    try {
      peer.authorities().checkClientTrusted(chain, chain[0].getPublicKey().getAlgorithm());
      return Optional.empty();
    } catch (CertificateException | RuntimeException e) { // see ChainRejection.ofNameConstraints
      return Throwables.getRootCause(e) instanceof CertificateNotYetValidException
          ? Optional.empty()
          : Optional.of(e);
    }
  }
}
