package io.leasehold.raft.spring;

import static io.leasehold.raft.Setting.INSECURE_NETWORK;
import static io.leasehold.raft.Setting.ROLE;
import static io.leasehold.raft.Setting.TLS_BUNDLE;
import static io.leasehold.raft.Setting.TLS_CERTIFICATES;
import static io.leasehold.raft.Setting.TLS_CLIENT_BUNDLE;
import static io.leasehold.raft.Setting.TLS_CLIENT_CERTIFICATES;
import static io.leasehold.raft.Setting.TLS_CLIENT_KEY;
import static io.leasehold.raft.Setting.TLS_IDENTITY;
import static io.leasehold.raft.Setting.TLS_KEY;

import io.leasehold.raft.ConfigReader;
import io.leasehold.raft.Role;
import io.leasehold.raft.Setting;
import io.leasehold.raft.Setting.Scope;
import io.leasehold.raft.SettingValues;
import io.leasehold.raft.Syntax;
import io.leasehold.store.TlsFiles;
import io.leasehold.store.TlsIdentity;
import io.leasehold.text.Quoted;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.ssl.SslBundles;

/**
 * Adds SSL bundles and the aliases that match the command-line flags, such as {@code
 * leasehold.insecure}, to the security settings. Earlier releases ignored these properties, so an
 * unusable value causes only a warning.
 *
 * @param bundles supplies null if the application has no SSL bundles
 * @param check returns why this instance could not start with some files
 * @param onPlaintext receives the reason if a bundle is set but TLS stays off
 */
record SpringTls(
    SpringSource source,
    ConfigReader reader,
    Supplier<@Nullable SslBundles> bundles,
    Function<TlsFiles, Optional<String>> check,
    Consumer<String> onPlaintext) {

  boolean isInsecure() {
    boolean insecure = alias(INSECURE_NETWORK, Syntax.BOOLEAN::parse).orElse(false);
    if (insecure && !reader.values().get(INSECURE_NETWORK, Syntax.BOOLEAN::parse).orElse(true)) {
      reader
          .values()
          .reportUnused(INSECURE_NETWORK::equals, "leasehold.insecure overrides %s; keep one");
    }
    return insecure;
  }

  /** Returns the files to use; empty for plaintext. Files take precedence over a bundle. */
  Optional<TlsFiles> files(Role role) {
    SettingValues values = reader.values();
    boolean clientKey = reader.usesClientKey(role);
    if (!values.has(ROLE)) {
      values.reportUnused(
          TLS_CLIENT_BUNDLE::equals, "%s needs leasehold.role; use leasehold.tls.bundle");
    }
    Setting bundle =
        role == Role.CLIENT && values.has(ROLE) && values.has(TLS_CLIENT_BUNDLE)
            ? TLS_CLIENT_BUNDLE
            : TLS_BUNDLE;
    List<String> problems = new ArrayList<>();
    if (clientKey || (bundle == TLS_BUNDLE && values.has(TLS_KEY))) {
      // If a client has its own key file, tls.bundle is not reported as unused, because members
      // with the same properties may use it.
      values.reportUnused(
          it -> it == bundle && (!clientKey || it == TLS_CLIENT_BUNDLE),
          "a key file replaces %s; remove one");
    } else {
      Optional<TlsFiles> files = values.get(bundle, name -> export(name, problems));
      if (files.isPresent()) {
        values.reportUnused(
            it ->
                bundle == TLS_BUNDLE
                    && it.scope() == Scope.TLS
                    && it != TLS_IDENTITY
                    && !values.has(TLS_CLIENT_KEY),
            "the SSL bundle replaces %s; remove one");
        return files;
      }
    }
    Optional<TlsFiles> files = reader.readTls(role);
    if (files.isEmpty()) {
      values.reportBlank(it -> it.scope() == Scope.TLS, false);
      values.reportBlank(bundle::equals, true);
      List<Setting> unused =
          values.given(it -> it == bundle || (it == TLS_CLIENT_BUNDLE && role == Role.CLIENT));
      if (!unused.isEmpty()) {
        onPlaintext.accept(
            "TLS is off, because %s is unusable: %s"
                .formatted(
                    values.describe(unused),
                    problems.isEmpty() ? "it needs leasehold.role" : problems.get(0)));
      }
    }
    Setting chain = clientKey ? TLS_CLIENT_CERTIFICATES : TLS_CERTIFICATES;
    return values.has(chain)
        ? files
        : alias(chain, file -> withChain(files, Path.of(file))).or(() -> files);
  }

  private <T> Optional<T> alias(Setting setting, Function<String, T> parser) {
    return source
        .find(setting, "leasehold." + setting.alias().orElseThrow())
        .flatMap(value -> reader.values().parse(value, parser, true));
  }

  private TlsFiles withChain(Optional<TlsFiles> files, Path chain) {
    TlsFiles base =
        files.orElseThrow(() -> new IllegalArgumentException("it needs leasehold.tls.key"));
    return usable(
        new TlsFiles(
            base.key(),
            chain,
            base.trusted(),
            base.password(),
            base.trustedPassword(),
            base.identity()));
  }

  private TlsFiles export(String name, List<String> problems) {
    try {
      SslBundles all = bundles.get();
      if (all == null) {
        throw new IllegalArgumentException("the application has no SslBundles bean");
      }
      TlsFiles files = BundleFiles.of(all, name);
      return usable(
          reader
              .values()
              .get(TLS_IDENTITY, TlsIdentity::parse)
              .map(files::withIdentity)
              .orElse(files));
    } catch (IllegalArgumentException e) {
      problems.add(Quoted.line(String.valueOf(e.getMessage())));
      throw e;
    }
  }

  private TlsFiles usable(TlsFiles files) {
    Optional<String> problem = check.apply(files);
    if (problem.isPresent()) {
      throw new IllegalArgumentException(problem.get());
    }
    return files;
  }
}
