package io.leasehold.raft.spring;

import static io.leasehold.raft.spring.LeaseholdProperties.text;
import static io.leasehold.raft.spring.LenientProperties.ignore;
import static io.leasehold.raft.spring.LenientProperties.read;

import io.leasehold.store.TlsFiles;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.ssl.SslBundles;

/**
 * Reads SSL bundles and the flags' spellings of the security settings. Earlier releases ignored
 * these properties, so the rules of {@link LenientProperties} apply.
 *
 * @param bundles supplies null if the application has no SSL bundles
 */
record LenientSecurity(Binder binder, Supplier<@Nullable SslBundles> bundles) {

  private static final Logger LOG = LoggerFactory.getLogger(LenientSecurity.class);

  /** Whether {@code leasehold.insecure} allows plaintext. */
  boolean isInsecure() {
    return read(
            "insecure",
            () ->
                Optional.ofNullable(binder.bind("leasehold.insecure", Boolean.class).orElse(null)))
        .orElse(false);
  }

  /**
   * Returns the files to use; empty for plaintext. Files take precedence over a bundle.
   *
   * @param hasRole whether {@code leasehold.role} selects a client, which prefers its own key
   * @param check returns why this instance could not start with some files
   */
  Optional<TlsFiles> tls(
      LeaseholdProperties.Tls tls, boolean hasRole, Function<TlsFiles, Optional<String>> check) {
    boolean hasClientKey = hasRole && value("tls.client-key").isPresent();
    boolean hasClientBundle = hasRole && !hasClientKey && value("tls.client-bundle").isPresent();
    if (value("tls.client-bundle").isPresent() && value("role").isEmpty()) {
      ignore("tls.client-bundle", "it needs leasehold.role; use leasehold.tls.bundle");
    }
    Optional<TlsFiles> bundle = Optional.empty();
    if (hasClientBundle) {
      bundle = bundle("tls.client-bundle", tls, check);
    } else if (text(tls.key()).isEmpty()) {
      bundle = bundle("tls.bundle", tls, check);
      if (bundle.isPresent() && text(tls.trusted()).isPresent()) {
        ignore("tls.trusted", "the bundle's truststore is used; remove one");
      }
    } else if (value("tls.bundle").isPresent()) {
      ignore(
          "tls.bundle",
          hasClientKey
              ? "leasehold.tls.client-key needs leasehold.tls.trusted; or use leasehold.tls.client-bundle"
              : "leasehold.tls.key is also set; remove one");
    }
    if (bundle.isPresent()) {
      return bundle;
    }
    if (!tls.isSet()) {
      if (hasClientBundle || value("tls.bundle").isPresent()) {
        LOG.warn("TLS is off, because the SSL bundle is unusable");
      }
      return Optional.empty();
    }
    TlsFiles files = tls.files(Optional.empty());
    String singular = hasClientKey ? "tls.client-certificate" : "tls.certificate";
    return read(
            singular,
            () ->
                value(singular)
                    .filter(any -> text(tls.certificates()).isEmpty())
                    .map(chain -> tls.files(Optional.of(TlsLocations.resolve(singular, chain))))
                    .map(found -> usable(found, check)))
        .or(() -> Optional.of(files));
  }

  private Optional<TlsFiles> bundle(
      String property, LeaseholdProperties.Tls tls, Function<TlsFiles, Optional<String>> check) {
    return read(
        property,
        () ->
            value(property)
                .map(this::export)
                .map(files -> tls.parsedIdentity().map(files::withIdentity).orElse(files))
                .map(files -> usable(files, check)));
  }

  private static TlsFiles usable(TlsFiles files, Function<TlsFiles, Optional<String>> check) {
    Optional<String> problem = check.apply(files);
    if (problem.isPresent()) {
      throw new IllegalArgumentException(problem.get());
    }
    return files;
  }

  private TlsFiles export(String name) {
    SslBundles all = bundles.get();
    if (all == null) {
      throw new IllegalArgumentException("the application has no SslBundles bean");
    }
    return BundleFiles.of(all, name);
  }

  private Optional<String> value(String property) {
    return text(binder.bind("leasehold." + property, String.class).orElse(null));
  }
}
