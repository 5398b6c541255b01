package io.leasehold.store.tls;

import io.leasehold.internal.text.Quoted;
import io.leasehold.store.TlsFiles;
import io.leasehold.store.TlsIdentity;
import io.leasehold.store.config.ClientPortConfig;
import io.leasehold.store.config.StoreConfig;
import java.security.cert.CertificateException;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Derives member ids and client identities from a certificate's subject alternative names. */
public final class NodeNames {

  /** The relevant types of subject alternative name (RFC 5280, section 4.2.1.6). */
  private static final Map<Object, String> TYPES = Map.of(2, "DNS:", 6, "URI:");

  private static final String MEMBER = "URI:leasehold:";
  private static final String CLIENT = "URI:leasehold-client:";
  private static final Pattern CLIENT_ID = Pattern.compile("[A-Za-z0-9._-]{1,64}");

  private NodeNames() {}

  /** Returns a certificate's member ids; none if it is unreadable, ambiguous or a client's. */
  public static Set<String> in(X509Certificate certificate, StoreConfig config) {
    Set<String> ids = candidates(certificate, config);
    boolean ambiguous = identity(config).isPresent() && ids.size() > 1;
    return ambiguous || !clientIds(certificate, config).isEmpty() ? Set.of() : ids;
  }

  /**
   * Explains why a certificate does not authenticate an id; follows the words "the certificate".
   */
  static String mismatch(X509Certificate certificate, StoreConfig config, String id) {
    Set<String> clients = clientIds(certificate, config);
    if (!clients.isEmpty()) {
      return "has the client identity %s, so it cannot be a member's: use the client port, or give members and clients separate names"
          .formatted(Quoted.line(clients.toString()));
    }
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

  /** Returns the client identity that a certificate authenticates. */
  public static String requireClient(X509Certificate certificate, StoreConfig config)
      throws CertificateException {
    Set<String> ids = clientIds(certificate, config);
    if (ids.size() != 1
        || !CLIENT_ID.matcher(ids.iterator().next()).matches()
        || !candidates(certificate, config).isEmpty()) {
      throw new RejectedCertificateException(
          "the certificate names %s, but needs exactly one client identity and no member id: issue it for %s%s/NAME, or map its name with the setting client-identity"
              .formatted(
                  Quoted.line(alternativeNames(certificate).toString()), CLIENT, config.cluster()));
    }
    return ids.iterator().next();
  }

  /** Checks on behalf of a client that a certificate is a member's. */
  static void requireMember(
      X509Certificate certificate, String cluster, Optional<TlsIdentity> mapping)
      throws CertificateException {
    if (ids(certificate, MEMBER + cluster + "/", mapping).isEmpty()
        || !ids(certificate, CLIENT, Optional.empty()).isEmpty()) {
      throw new RejectedCertificateException(
          "the server's certificate names %s, which is not a member of cluster %s: check the address and the cluster name, or give the client the members' identity mapping (--tls-identity; leasehold.tls.identity)"
              .formatted(Quoted.line(alternativeNames(certificate).toString()), cluster));
    }
  }

  /** Whether a certificate names a member of the cluster, regardless of any identity mapping. */
  static boolean hasMemberUri(X509Certificate certificate, String cluster) {
    return !ids(certificate, MEMBER + cluster + "/", Optional.empty()).isEmpty();
  }

  static boolean hasAlternativeName(X509Certificate certificate) {
    return !alternativeNames(certificate).isEmpty();
  }

  /** Names a peer in a message, although its certificate may be untrusted. */
  static String describe(X509Certificate certificate) {
    return alternativeNames(certificate).stream()
        .min(Comparator.comparing(name -> !name.startsWith(MEMBER) && !name.startsWith(CLIENT)))
        .map(Quoted::text)
        .orElseGet(() -> subject(certificate));
  }

  static String subject(X509Certificate certificate) {
    return Quoted.text(certificate.getSubjectX500Principal().getName());
  }

  private static Set<String> clientIds(X509Certificate certificate, StoreConfig config) {
    return ids(
        certificate,
        CLIENT + config.cluster() + "/",
        config.clientPort().flatMap(ClientPortConfig::identity));
  }

  private static Set<String> candidates(X509Certificate certificate, StoreConfig config) {
    return ids(certificate, prefix(config), identity(config));
  }

  private static Set<String> ids(
      X509Certificate certificate, String prefix, Optional<TlsIdentity> mapping) {
    Set<String> ids = new TreeSet<>();
    for (String name : alternativeNames(certificate)) {
      if (name.startsWith(prefix)) {
        ids.add(name.substring(prefix.length()));
      }
      mapping.ifPresent(rules -> ids.addAll(rules.idsOf(name)));
    }
    return ids;
  }

  private static String prefix(StoreConfig config) {
    return MEMBER + config.cluster() + "/";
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
    } catch (CertificateParsingException _) {
      return List.of();
    }
  }
}
