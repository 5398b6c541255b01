package io.leasehold.store.guard;

import io.leasehold.store.StoreConfig;
import io.leasehold.store.TlsFiles;
import io.leasehold.store.TlsIdentity;
import io.leasehold.text.Quoted;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/** Derives member ids from a certificate's subject alternative names. */
public final class NodeNames {

  /** The relevant types of subject alternative name (RFC 5280, section 4.2.1.6). */
  private static final Map<Object, String> TYPES = Map.of(2, "DNS:", 6, "URI:");

  private NodeNames() {}

  /** Returns the ids that a certificate authenticates; none if it is unreadable or ambiguous. */
  public static Set<String> in(X509Certificate certificate, StoreConfig config) {
    Set<String> ids = candidates(certificate, config);
    return identity(config).isPresent() && ids.size() > 1 ? Set.of() : ids;
  }

  /**
   * Explains why a certificate does not authenticate an id; follows the words "the certificate".
   */
  static String mismatch(X509Certificate certificate, StoreConfig config, String id) {
    Set<String> ids = candidates(certificate, config);
    Optional<TlsIdentity> identity = identity(config);
    if (identity.isPresent() && ids.size() > 1) {
      return "maps to several members, %s: issue one certificate per member, or narrow the identity mapping %s"
          .formatted(Quoted.line(ids.toString()), identity.get());
    }
    return "names %s, but needs the subject alternative name %s%s or %s"
        .formatted(
            Quoted.line(alternativeNames(certificate).toString()),
            prefix(config),
            id,
            identity
                .map(rules -> "one that " + rules + " maps to " + id)
                .orElse(
                    "an identity mapping (TlsFiles.withIdentity; --tls-identity; leasehold.tls.identity)"));
  }

  private static Set<String> candidates(X509Certificate certificate, StoreConfig config) {
    String prefix = prefix(config);
    Set<String> ids = new TreeSet<>();
    for (String name : alternativeNames(certificate)) {
      if (name.startsWith(prefix)) {
        ids.add(name.substring(prefix.length()));
      }
      identity(config).ifPresent(rules -> ids.addAll(rules.idsOf(name)));
    }
    return ids;
  }

  private static String prefix(StoreConfig config) {
    return "URI:leasehold:" + config.cluster() + "/";
  }

  private static Optional<TlsIdentity> identity(StoreConfig config) {
    return config.tls().flatMap(TlsFiles::identity);
  }

  private static List<String> alternativeNames(X509Certificate certificate) {
    try {
      return Stream.ofNullable(certificate.getSubjectAlternativeNames())
          .flatMap(Collection::stream)
          .filter(name -> TYPES.containsKey(name.get(0)))
          .map(name -> TYPES.get(name.get(0)) + name.get(1))
          .toList();
    } catch (CertificateParsingException e) {
      return List.of();
    }
  }
}
