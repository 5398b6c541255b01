package io.leasehold.store.tls;

import static java.util.Comparator.comparing;

import io.leasehold.store.TlsFiles;
import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The validity periods of a certificate, its intermediates and its CA. Other certificates in the
 * files are ignored, because trust bundles often contain expired CAs. Immutable.
 */
public final class Validity {

  private static final Duration WARNED_BEFORE_MAX = Duration.ofDays(7);

  /**
   * Warnings are limited to the last quarter of a certificate's lifetime, so that a routine renewal
   * after two thirds of it causes none.
   */
  private static final int WARNED_LIFETIME_DIVISOR = 4;

  /** An issuer is replaced later: SPIRE's CA signs for five sixths of its lifetime. */
  private static final int ISSUER_WARNED_LIFETIME_DIVISOR = 8;

  private final List<Period> chain;

  /** The chain and its CA. */
  private final List<Period> byExpiry;

  /**
   * One certificate's validity.
   *
   * @param name the subject of a sentence about the certificate
   * @param warnedBefore how long before the expiry the warning begins
   */
  record Period(String name, Instant from, Instant until, Duration warnedBefore) {

    static Period of(String name, X509Certificate certificate) {
      return of(name, certificate, WARNED_LIFETIME_DIVISOR);
    }

    private static Period ofIssuer(String kind, X509Certificate certificate, String where) {
      String name = kind + " " + NodeNames.subject(certificate) + " " + where;
      return of(name, certificate, ISSUER_WARNED_LIFETIME_DIVISOR);
    }

    private static Period of(String name, X509Certificate certificate, int divisor) {
      Instant from = certificate.getNotBefore().toInstant();
      Instant until = certificate.getNotAfter().toInstant();
      Duration share = Duration.between(from, until).dividedBy(divisor);
      return new Period(name, from, until, Collections.min(List.of(share, WARNED_BEFORE_MAX)));
    }

    String expired() {
      return "%s expired at %s: renew it".formatted(name, until);
    }

    String notYetValid() {
      return "%s is not valid before %s: check the clocks of the hosts and the CA"
          .formatted(name, from);
    }

    private boolean isLate(Instant now) {
      return !now.isBefore(until.minus(warnedBefore));
    }

    private Optional<String> problem(Instant now) {
      if (now.isAfter(until)) {
        return Optional.of(expired());
      }
      return now.isBefore(from) ? Optional.of(notYetValid()) : Optional.empty();
    }
  }

  private Validity(List<Period> chain, Period authority) {
    this.chain = List.copyOf(chain);
    this.byExpiry =
        Stream.concat(chain.stream(), Stream.of(authority))
            .sorted(comparing(Period::until))
            .toList();
  }

  /** Returns the validity of this process' own files. */
  public static Validity of(PemFiles pem, TlsFiles files) {
    return of(
        pem.chain(), "in " + CopiedFiles.describe(files.certificates()), pem.trusted(), files);
  }

  /**
   * Follows the issuers from the first certificate to a trusted CA. A client's own CA may be absent
   * from its trusted CAs; the trusted CA that expires last is then used instead.
   *
   * @param where follows the word "certificate" in messages
   */
  static Validity of(
      List<X509Certificate> certificates,
      String where,
      List<X509Certificate> trusted,
      TlsFiles files) {
    List<X509Certificate> rest = new ArrayList<>(certificates);
    X509Certificate last = rest.removeFirst();
    List<Period> chain = new ArrayList<>(List.of(Period.of("the certificate " + where, last)));
    Optional<X509Certificate> authority = issuer(last, trusted);
    while (authority.isEmpty()) {
      Optional<X509Certificate> intermediate = issuer(last, rest);
      if (intermediate.isEmpty()) {
        authority = Optional.of(Collections.max(trusted, comparing(X509Certificate::getNotAfter)));
      } else {
        last = intermediate.get();
        rest.remove(last);
        chain.add(Period.ofIssuer("the intermediate certificate", last, where));
        authority = issuer(last, trusted);
      }
    }
    X509Certificate ca = authority.get();
    return new Validity(
        chain,
        Period.ofIssuer("the CA certificate", ca, "in " + CopiedFiles.describe(files.trusted())));
  }

  /** Of several certificates for the issuer's key, returns the one that expires last. */
  static Optional<X509Certificate> issuer(
      X509Certificate certificate, List<X509Certificate> candidates) {
    return candidates.stream()
        .filter(each -> each.getSubjectX500Principal().equals(certificate.getIssuerX500Principal()))
        .filter(each -> signs(each, certificate))
        .max(comparing(X509Certificate::getNotAfter));
  }

  private static boolean signs(X509Certificate issuer, X509Certificate certificate) {
    try {
      certificate.verify(issuer.getPublicKey());
      return true;
    } catch (GeneralSecurityException _) {
      return false;
    }
  }

  /** Returns the first expiry. */
  public Instant until() {
    return byExpiry.getFirst().until();
  }

  /** Returns why peers reject the certificate. The JDK ignores the dates of a trusted CA. */
  public Optional<String> problem(Instant now) {
    return chain.stream().flatMap(period -> period.problem(now).stream()).findFirst();
  }

  /** Returns the problem, or a warning about an expired CA or an {@link #upcoming} expiry. */
  public Optional<String> warning(Instant now) {
    return problem(now)
        .or(() ->
            now.isAfter(until()) ? Optional.of(byExpiry.getFirst().expired()) : upcoming(now));
  }

  /**
   * Names a certificate that is within both its last seven days and the last quarter of its
   * lifetime, or an issuer's last eighth. Empty after the first expiry.
   */
  Optional<String> upcoming(Instant now) {
    return byExpiry.stream()
        .filter(period -> period.isLate(now) && !now.isAfter(until()))
        .findFirst()
        .map(period -> "%s is valid until %s: renew it".formatted(period.name(), period.until()));
  }
}
