package io.leasehold.raft.spring;

import static io.leasehold.raft.internal.config.Setting.ROLE;
import static io.leasehold.raft.internal.config.Setting.TLS_BUNDLE;
import static io.leasehold.raft.internal.config.Setting.TLS_CLIENT_BUNDLE;
import static io.leasehold.raft.internal.config.Setting.TLS_CLIENT_KEY;
import static io.leasehold.raft.internal.config.Setting.TLS_IDENTITY;
import static io.leasehold.raft.internal.config.Setting.TLS_KEY;

import io.leasehold.raft.Role;
import io.leasehold.raft.internal.config.ConfigReader;
import io.leasehold.raft.internal.config.Setting;
import io.leasehold.raft.internal.config.Setting.Scope;
import io.leasehold.raft.internal.config.SettingValues;
import io.leasehold.store.TlsFiles;
import io.leasehold.store.TlsIdentity;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.ssl.SslBundles;

/**
 * Adds SSL bundles to the TLS settings.
 *
 * @param bundles supplies null if the application has no SSL bundles
 * @param check returns why this instance could not start with some files
 */
record SpringTls(
    ConfigReader reader,
    Supplier<@Nullable SslBundles> bundles,
    Function<TlsFiles, Optional<String>> check) {

  /** Returns the files to use; empty for plaintext. A key file takes precedence over a bundle. */
  Optional<TlsFiles> files(Role role) {
    SettingValues values = reader.values();
    if (!values.has(ROLE)) {
      values.reportUnused(
          TLS_CLIENT_BUNDLE::equals, "%s needs leasehold.role; use leasehold.tls.bundle");
    }
    Setting bundle =
        role == Role.CLIENT && values.has(ROLE) && values.has(TLS_CLIENT_BUNDLE)
            ? TLS_CLIENT_BUNDLE
            : TLS_BUNDLE;
    if (!values.has(bundle)
        || reader.usesClientKey(role)
        || (bundle == TLS_BUNDLE && values.has(TLS_KEY))) {
      return reader.readTls(role);
    }
    if (bundle == TLS_BUNDLE && !values.has(TLS_CLIENT_KEY)) {
      values.reportUnused(
          it -> it.scope() == Scope.TLS && it != TLS_IDENTITY,
          "the SSL bundle replaces %s; remove one");
    }
    Optional<TlsIdentity> identity = values.get(TLS_IDENTITY, TlsIdentity::parse);
    return values.get(bundle, name -> export(name, identity));
  }

  private TlsFiles export(String name, Optional<TlsIdentity> identity) {
    SslBundles all = bundles.get();
    if (all == null) {
      throw new IllegalArgumentException("the application has no SslBundles bean");
    }
    TlsFiles files = BundleFiles.of(all, name);
    return usable(identity.map(files::withIdentity).orElse(files));
  }

  private TlsFiles usable(TlsFiles files) {
    Optional<String> problem = check.apply(files);
    if (problem.isPresent()) {
      throw new IllegalArgumentException(problem.get());
    }
    return files;
  }
}
