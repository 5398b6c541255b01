package io.leasehold.store.tls;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.UnrecoverableKeyException;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** A PKCS12 or JKS key store or trust store. */
final class KeyStoreCredentials implements Credentials {

  private static final String JKS_MAGIC = "feedfeed";

  /** An ASN.1 sequence of any length that starts with version 3 (RFC 7292, section 4), in hex. */
  private static final Pattern PKCS12_HEADER =
      Pattern.compile("30([0-7].|80|81..|82.{4}|83.{6})020103");

  /** The type and the length that precede each certificate. */
  private static final Pattern JKS_CERTIFICATE = Pattern.compile("(?s)\\x00\\x05X\\.509.{4}");

  private final KeyStore store;
  private final char[] password;

  private KeyStoreCredentials(KeyStore store, char[] password) {
    this.store = store;
    this.password = password;
  }

  static boolean recognizes(byte[] bytes) {
    return header(bytes).startsWith(JKS_MAGIC) || PKCS12_HEADER.matcher(header(bytes)).lookingAt();
  }

  private static String header(byte[] bytes) {
    return HexFormat.of().formatHex(bytes, 0, Math.min(bytes.length, 8));
  }

  static KeyStoreCredentials load(byte[] bytes, char[] password)
      throws IOException, GeneralSecurityException {
    boolean isJks = header(bytes).startsWith(JKS_MAGIC);
    if (isJks) {
      checkCertificatesOfJks(bytes);
    } else {
      Asn1Depth.check(bytes, 0, bytes.length);
    }
    KeyStore store = KeyStore.getInstance(isJks ? "JKS" : "PKCS12");
    try {
      store.load(new ByteArrayInputStream(bytes), password);
    } catch (IOException e) {
      if (e.getCause() instanceof UnrecoverableKeyException) {
        throw Credentials.decryptionFailure(password, e);
      }
      throw new IOException("the key store is unreadable (" + e + "); export it again", e);
    }
    return new KeyStoreCredentials(store, password);
  }

  private static void checkCertificatesOfJks(byte[] bytes) throws IOException {
    Matcher type = JKS_CERTIFICATE.matcher(new String(bytes, StandardCharsets.ISO_8859_1));
    for (int end = 0; type.find(end); ) {
      long length = Integer.toUnsignedLong(ByteBuffer.wrap(bytes).getInt(type.end() - 4));
      end = (int) Math.min(bytes.length, type.end() + length);
      Asn1Depth.check(bytes, type.end(), end);
    }
  }

  @Override
  public PrivateKey key() throws IOException, GeneralSecurityException {
    try {
      return (PrivateKey) store.getKey(keyAlias(), password);
    } catch (UnrecoverableKeyException e) {
      throw Credentials.decryptionFailure(password, e);
    }
  }

  @Override
  public List<X509Certificate> chain() throws IOException, GeneralSecurityException {
    List<X509Certificate> chain = chainOf(keyAlias());
    if (chain.isEmpty()) {
      throw new IOException("its key has no certificate; configure the certificate file");
    }
    return chain;
  }

  /**
   * Returns the certificates marked as trusted, or else the issuers in the keys' chains. OpenSSL
   * does not mark CA certificates as trusted, so the JDK shows them only in a key's chain.
   */
  @Override
  public List<X509Certificate> trusted() throws IOException, GeneralSecurityException {
    List<X509Certificate> marked = new ArrayList<>();
    List<X509Certificate> issuers = new ArrayList<>();
    for (String alias : Collections.list(store.aliases())) {
      if (store.isCertificateEntry(alias)) {
        marked.add((X509Certificate) store.getCertificate(alias));
      }
      chainOf(alias).stream().skip(1).forEach(issuers::add);
    }
    if (marked.isEmpty() && issuers.isEmpty()) {
      throw new IOException(
          "it contains no trusted certificate; add the CA with keytool -importcert, or use a PEM file");
    }
    return marked.isEmpty() ? issuers : marked;
  }

  private List<X509Certificate> chainOf(String alias) throws GeneralSecurityException {
    return Stream.ofNullable(store.getCertificateChain(alias))
        .flatMap(Arrays::stream)
        .map(X509Certificate.class::cast)
        .toList();
  }

  private String keyAlias() throws IOException, GeneralSecurityException {
    List<String> aliases = new ArrayList<>();
    for (String alias : Collections.list(store.aliases())) {
      if (store.entryInstanceOf(alias, KeyStore.PrivateKeyEntry.class)) {
        aliases.add(alias);
      }
    }
    if (aliases.size() != 1) {
      throw new IOException(
          "it contains %s private keys; export a key store with only this node's key"
              .formatted(aliases.size()));
    }
    return aliases.getFirst();
  }
}
