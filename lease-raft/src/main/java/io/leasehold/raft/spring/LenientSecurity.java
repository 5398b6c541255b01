package io.leasehold.raft.spring;

import static io.leasehold.raft.spring.LeaseholdProperties.text;
import static io.leasehold.raft.spring.LenientProperties.read;

import io.leasehold.store.TlsFiles;
import io.leasehold.store.TlsIdentity;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.ssl.SslBundles;

/**
 * Reads SSL bundles and the flags' spellings of the security settings. Earlier releases ignored
 * these properties, so the rules of {@link LenientProperties} apply.
 *
 * @param bundles supplies null if the application has no SSL bundles
 */
record LenientSecurity(Binder binder, Supplier<@Nullable SslBundles> bundles) {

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
   */
  Optional<TlsFiles> tls(LeaseholdProperties.Tls tls, boolean hasRole) {
    boolean hasClientKey = hasRole && value("tls.client-key").isPresent();
    Optional<TlsFiles> bundle =
        hasRole && !hasClientKey ? bundle("tls.client-bundle", tls) : Optional.empty();
    if (bundle.isEmpty() && text(tls.key()).isEmpty()) {
      bundle = bundle("tls.bundle", tls);
    } else if (bundle.isEmpty() && !hasClientKey && value("tls.bundle").isPresent()) {
      LenientProperties.ignore("tls.bundle", "leasehold.tls.key is also set; remove one");
    }
    if (bundle.isPresent() || !tls.isSet()) {
      return bundle;
    }
    String singular = hasClientKey ? "tls.client-certificate" : "tls.certificate";
    return Optional.of(
        tls.files(
            text(tls.certificates()).isPresent() ? Optional.empty() : existingFile(singular)));
  }

  private Optional<TlsFiles> bundle(String property, LeaseholdProperties.Tls tls) {
    Optional<TlsFiles> files = read(property, () -> value(property).map(this::export));
    Optional<TlsIdentity> identity = files.flatMap(any -> tls.parsedIdentity());
    return files.map(found -> identity.map(found::withIdentity).orElse(found));
  }

  private TlsFiles export(String name) {
    SslBundles all = bundles.get();
    if (all == null) {
      throw new IllegalArgumentException("the application has no SslBundles bean");
    }
    return BundleFiles.of(all, name);
  }

  private Optional<Path> existingFile(String property) {
    return read(
        property,
        () ->
            value(property)
                .map(
                    location -> {
                      Path file = TlsLocations.resolve(property, location);
                      if (Files.notExists(file)) {
                        throw new IllegalArgumentException("there is no file " + file);
                      }
                      return file;
                    }));
  }

  private Optional<String> value(String property) {
    return text(binder.bind("leasehold." + property, String.class).orElse(null));
  }
}
