package io.leasehold.raft.spring;

import io.leasehold.internal.platform.PlatformFiles;
import io.leasehold.internal.text.Quoted;
import io.leasehold.store.TlsFiles;
import io.leasehold.store.TlsPassword;
import io.leasehold.store.logging.QueuedLogger;
import io.leasehold.store.tls.CopiedFiles;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.UserPrincipal;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import org.springframework.boot.ssl.NoSuchSslBundleException;
import org.springframework.boot.ssl.SslBundle;
import org.springframework.boot.ssl.SslBundles;

/**
 * Presents an SSL bundle of any kind as TLS files. They are private temporary key stores whose
 * password exists only in memory. An update of the bundle replaces them, which reloads them. An
 * unusable update leaves them unchanged, and counts as a failed reload.
 */
final class BundleFiles {

  private static final QueuedLogger LOG = QueuedLogger.of(BundleFiles.class);

  private final String password = UUID.randomUUID().toString();
  private final String name;
  private final Path directory;
  private final UserPrincipal owner;
  private final Path key;
  private final Path trusted;

  private BundleFiles(String name, Path directory) throws IOException {
    this.name = Quoted.text(name);
    this.directory = directory;
    owner = Files.getOwner(directory);
    key = directory.resolve("key.p12");
    trusted = directory.resolve("trusted.p12");
    key.toFile().deleteOnExit();
    trusted.toFile().deleteOnExit();
  }

  /**
   * Exports a bundle, now and after each update.
   *
   * @throws IllegalArgumentException if the bundle is unknown or unusable
   */
  static TlsFiles of(SslBundles bundles, String name) {
    try {
      SslBundle bundle = bundles.getBundle(name);
      BundleFiles files = new BundleFiles(name, TlsLocations.privateDirectory());
      files.write(bundle);
      files.record(Optional.empty());
      bundles.addBundleUpdateHandler(name, files::update);
      return new TlsFiles(files.key, files.key, files.trusted)
          .withPassword(TlsPassword.of(files.password));
    } catch (NoSuchSslBundleException e) {
      throw new IllegalArgumentException(
          "there is no bundle %s; define it under spring.ssl.bundle".formatted(Quoted.text(name)),
          e);
    } catch (IOException | GeneralSecurityException | IllegalStateException e) {
      throw new IllegalArgumentException(
          "cannot use the bundle %s: %s".formatted(Quoted.text(name), explain(e)), e);
    }
  }

  private void update(SslBundle bundle) {
    try {
      restoreDirectory();
      write(bundle);
      record(Optional.empty());
    } catch (IOException | GeneralSecurityException | RuntimeException e) {
      LOG.warn("Cannot use the update of SSL bundle {}; keeping the previous key", name, e);
      record(Optional.of("cannot use the update of SSL bundle %s: %s".formatted(name, explain(e))));
    }
  }

  /** Lets the users of the files name the bundle, and report a failed update as a failed reload. */
  private void record(Optional<String> failure) {
    CopiedFiles.record(key, "the keystore of SSL bundle " + name, failure.map(Quoted::line));
    CopiedFiles.record(trusted, "the truststore of SSL bundle " + name, Optional.empty());
  }

  /** Spring reports unusable content with an unchecked exception, which has no remedy. */
  private static String explain(Exception e) {
    return e instanceof RuntimeException
        ? e.getMessage() + "; correct its files, and list each certificate before its issuer"
        : String.valueOf(e.getMessage());
  }

  /**
   * Recreates the directory if a cleanup of temporary files deleted it. Checks its owner, because
   * another user could have created that path meanwhile.
   */
  private void restoreDirectory() throws IOException {
    if (Files.notExists(directory, LinkOption.NOFOLLOW_LINKS)) {
      Files.move(TlsLocations.privateDirectory(), directory);
    }
    if (!Files.isDirectory(directory, LinkOption.NOFOLLOW_LINKS)
        || !owner.equals(Files.getOwner(directory, LinkOption.NOFOLLOW_LINKS))) {
      throw new IOException(
          "%s is no longer a directory of user %s; remove it and update the bundle again"
              .formatted(directory, owner.getName()));
    }
  }

  private void write(SslBundle bundle) throws IOException, GeneralSecurityException {
    KeyStore keys = bundle.getStores().getKeyStore();
    KeyStore trust = bundle.getStores().getTrustStore();
    if (keys == null || trust == null) {
      throw new GeneralSecurityException("mutual TLS needs both a keystore and a truststore");
    }
    String alias = bundle.getKey().getAlias() == null ? onlyKey(keys) : bundle.getKey().getAlias();
    String keyPassword =
        bundle.getKey().getPassword() == null
            ? bundle.getStores().getKeyStorePassword()
            : bundle.getKey().getPassword();
    if (!keys.isKeyEntry(alias)) {
      throw new GeneralSecurityException("it has no key " + Quoted.text(String.valueOf(alias)));
    }
    KeyStore ownKey = emptyStore();
    ownKey.setKeyEntry(
        "key",
        keys.getKey(alias, keyPassword == null ? null : keyPassword.toCharArray()),
        password.toCharArray(),
        keys.getCertificateChain(alias));
    KeyStore authorities = emptyStore();
    for (String each : Collections.list(trust.aliases())) {
      if (trust.isCertificateEntry(each)) {
        authorities.setCertificateEntry(each, trust.getCertificate(each));
      }
    }
    replace(trusted, authorities);
    replace(key, ownKey);
  }

  private static String onlyKey(KeyStore keys) throws GeneralSecurityException {
    List<String> aliases = new ArrayList<>();
    for (String alias : Collections.list(keys.aliases())) {
      if (keys.isKeyEntry(alias)) {
        aliases.add(alias);
      }
    }
    if (aliases.size() != 1) {
      throw new GeneralSecurityException(
          "it has %s private keys; give it one, or set its key.alias".formatted(aliases.size()));
    }
    return aliases.getFirst();
  }

  private static KeyStore emptyStore() throws IOException, GeneralSecurityException {
    KeyStore store = KeyStore.getInstance("PKCS12");
    store.load(null, null);
    return store;
  }

  private void replace(Path file, KeyStore store) throws IOException, GeneralSecurityException {
    Path next = file.resolveSibling("next");
    try (OutputStream out = Files.newOutputStream(next)) {
      store.store(out, password.toCharArray());
    }
    PlatformFiles.CURRENT.rename(next, file);
  }
}
