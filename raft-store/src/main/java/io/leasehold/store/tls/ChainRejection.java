package io.leasehold.store.tls;

import io.leasehold.internal.text.Quoted;
import io.leasehold.store.TlsFiles;
import java.security.cert.CertPathValidatorException;
import java.security.cert.CertificateParsingException;
import java.security.cert.PKIXReason;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.apache.ratis.thirdparty.com.google.common.base.Throwables;

/** Explains why a trust manager rejected a certificate chain. */
record ChainRejection(String cause, String remedy) {

  private static final String NAME_CONSTRAINTS_OID = "2.5.29.30";

  /** The extended key usages clientAuth and anyExtendedKeyUsage. */
  private static final Set<String> CLIENT_USAGE_OIDS = Set.of("1.3.6.1.5.5.7.3.2", "2.5.29.37.0");

  /** Explains the rejection of a member's own chain. */
  static ChainRejection ofMember(PemFiles pem, Exception failure) {
    return of(pem, failure, "client and server", ", or add its CA on every member");
  }

  /** Explains the rejection of a client's own chain. */
  static ChainRejection ofClient(PemFiles pem, Exception failure) {
    return of(
        pem,
        failure,
        "client",
        "; to move to a separate CA for clients, have the members trust it, and then add it to this client's trusted file or restart this client");
  }

  /** Finds a missing usage or name, which no trusted file or identity mapping can make up for. */
  static Optional<ChainRejection> ofClientCertificate(X509Certificate certificate) {
    if (!permitsClients(certificate)) {
      return Optional.of(
          new ChainRejection(
              "its extended key usage lacks clientAuth", "issue it for client authentication"));
    }
    if (!NodeNames.hasAlternativeName(certificate)) {
      return Optional.of(
          new ChainRejection("it has no URI or DNS name", "issue it with the client's name"));
    }
    return Optional.empty();
  }

  private static boolean permitsClients(X509Certificate certificate) {
    try {
      List<String> usages = certificate.getExtendedKeyUsage();
      return usages == null || usages.stream().anyMatch(CLIENT_USAGE_OIDS::contains);
    } catch (CertificateParsingException _) {
      return true; // left to the trust manager
    }
  }

  private static ChainRejection of(
      PemFiles pem, Exception failure, String usages, String otherCaRemedy) {
    Optional<String> issuer = missingIssuer(pem);
    if (issuer.isPresent()) {
      return new ChainRejection(
          "the issuer %s is missing or not trusted".formatted(issuer.get()),
          "append the intermediate certificate, or have one of those CAs sign it" + otherCaRemedy);
    }
    return ofNameConstraints(pem.chain(), failure)
        .orElseGet(() ->
            new ChainRejection(
                String.valueOf(Throwables.getRootCause(failure).getMessage()),
                "have one of those CAs sign it for %s authentication".formatted(usages)));
  }

  /**
   * Explains a failure that is due to an intermediate's name constraints; the JDK ignores those of
   * a trusted CA. It throws a NullPointerException if a URI constraint meets a URI without a host.
   */
  static Optional<ChainRejection> ofNameConstraints(
      List<X509Certificate> chain, Exception failure) {
    if (!(failure instanceof RuntimeException)
        && !(failure.getCause() instanceof CertPathValidatorException invalid
            && invalid.getReason() == PKIXReason.INVALID_NAME)) {
      return Optional.empty();
    }
    return chain.stream()
        .filter(each -> each.getExtensionValue(NAME_CONSTRAINTS_OID) != null)
        .findFirst()
        .map(issuer ->
            new ChainRejection(
                "the name constraints of %s do not permit a name of %s"
                    .formatted(NodeNames.subject(issuer), NodeNames.describe(chain.getFirst())),
                "issue it with only permitted DNS or SPIFFE names, and set an identity mapping (tls.identity, client-identity)"));
  }

  /** Returns the name of the first issuer that is neither in the chain nor trusted. */
  private static Optional<String> missingIssuer(PemFiles pem) {
    List<X509Certificate> rest = new ArrayList<>(pem.chain());
    X509Certificate last = rest.removeFirst();
    while (Validity.issuer(last, pem.trusted()).isEmpty()) {
      Optional<X509Certificate> next = Validity.issuer(last, rest);
      if (next.isEmpty()) {
        return Optional.of(Quoted.text(last.getIssuerX500Principal().getName()));
      }
      last = next.get();
      rest.remove(last);
    }
    return Optional.empty();
  }

  /** Returns the error message about this process' own files. */
  String describe(TlsFiles files) {
    String rejected =
        "the certificate in %s would be rejected by members that trust %s (%s)"
            .formatted(
                CopiedFiles.describe(files.certificates()),
                CopiedFiles.describe(files.trusted()),
                cause);
    return Quoted.line(rejected) + ": " + remedy;
  }
}
