package io.leasehold.store.tls;

import io.leasehold.store.TlsFiles;
import io.leasehold.store.TlsPassword;
import io.leasehold.store.config.InputText;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.CodingErrorAction;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.security.GeneralSecurityException;
import java.security.InvalidKeyException;
import java.security.KeyStore;
import java.security.NoSuchAlgorithmException;
import java.security.PrivateKey;
import java.security.Security;
import java.security.Signature;
import java.security.SignatureException;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509TrustManager;

/**
 * The parsed content of {@link TlsFiles}.
 *
 * @param chain the node's certificate, then any intermediates
 * @param authorities the trusted CAs
 */
public record PemFiles(PrivateKey key, List<X509Certificate> chain, X509TrustManager authorities) {

  private static final int FILE_BYTES_MAX = 1024 * 1024;

  /**
   * @throws IOException naming the file and the problem
   */
  static PemFiles read(TlsFiles files) throws IOException {
    char[] trustedPassword = password(files.trustedPassword().or(files::password));
    PemFiles own = readOwn(files);
    return new PemFiles(own.key, own.chain, readTrusted(files.trusted(), trustedPassword));
  }

  public static X509TrustManager readTrusted(Path file, char[] password) throws IOException {
    return authorities(extract(file, password, Credentials::trusted));
  }

  /** Reads only the key and its chain. The result trusts nothing but its own certificate. */
  public static PemFiles readOwn(TlsFiles files) throws IOException {
    char[] password = password(files.password());
    List<X509Certificate> chain =
        new ArrayList<>(extract(files.certificates(), password, Credentials::chain));
    try {
      return withKey(files, password, chain);
    } catch (IOException e) {
      requireEllipticCurves(files, chain, e);
      throw e;
    }
  }

  private static PemFiles withKey(TlsFiles files, char[] password, List<X509Certificate> chain)
      throws IOException {
    PrivateKey key = extract(files.key(), password, Credentials::key);
    for (int i = 0; i < chain.size(); i++) {
      if (fits(key, chain.get(i))) {
        Collections.swap(chain, 0, i); // a bundle may list its CA first
        return new PemFiles(key, List.copyOf(chain), authorities(chain.subList(0, 1)));
      }
    }
    throw new IOException(
        "the key in %s does not match the certificate in %s"
            .formatted(
                CopiedFiles.describe(files.key()), CopiedFiles.describe(files.certificates())));
  }

  /**
   * Explains a failure by a runtime without elliptic curves, if the chain uses them. Call it only
   * after a failure, because such a runtime can still work with an RSA key.
   */
  private static void requireEllipticCurves(
      TlsFiles files, List<X509Certificate> chain, Exception failure) throws IOException {
    if (Security.getProviders("KeyFactory.EC") == null
        && chain.stream()
            .flatMap(it -> Stream.of(it.getPublicKey().getAlgorithm(), it.getSigAlgName()))
            .anyMatch(algorithm -> algorithm.matches("EC|Ed.*|.*ECDSA"))) {
      throw new IOException(
          "this Java runtime lacks elliptic curves, which the certificate in %s uses; enable the security provider SunEC"
              .formatted(CopiedFiles.describe(files.certificates())),
          failure);
    }
  }

  /** Whether the certificate's public key verifies the private key's signatures. */
  private static boolean fits(PrivateKey key, X509Certificate certificate) throws IOException {
    try {
      Signature signature =
          Signature.getInstance(
              switch (key.getAlgorithm()) {
                case "RSA" -> "SHA256withRSA";
                case "EC" -> "SHA256withECDSA";
                default -> key.getAlgorithm();
              });
      signature.initSign(key);
      signature.update((byte) 0);
      byte[] signed = signature.sign();
      signature.initVerify(certificate.getPublicKey());
      signature.update((byte) 0);
      return signature.verify(signed);
    } catch (InvalidKeyException | SignatureException _) {
      return false; // a different key type
    } catch (NoSuchAlgorithmException e) {
      throw new IOException("this JVM has no signature algorithm for " + key.getAlgorithm(), e);
    }
  }

  private static char[] password(Optional<TlsPassword> password) throws IOException {
    Optional<Path> file = password.flatMap(TlsPassword::file);
    if (file.isEmpty()) {
      return password.map(TlsPassword::literal).orElse(new char[0]);
    }
    try {
      String text = InputText.decode(content(file.get()), CodingErrorAction.REPORT);
      return text.lines().findFirst().orElse("").toCharArray();
    } catch (CharacterCodingException e) {
      throw new IOException("the password in " + file.get() + " is not text; save it as UTF-8", e);
    }
  }

  private static <T> T extract(Path file, char[] password, Part<T> part) throws IOException {
    byte[] bytes = content(file);
    try {
      return part.of(Credentials.parse(bytes, password));
    } catch (IOException | GeneralSecurityException | RuntimeException e) {
      // The JDK's parsers throw unchecked exceptions for some malformed input.
      throw new IOException(
          "cannot load %s: %s".formatted(CopiedFiles.describe(file), e.getMessage()), e);
    }
  }

  /** Checks that peers with the same CAs would accept this node as a server and as a client. */
  void requireTrusted(TlsFiles files) throws IOException {
    X509Certificate[] own = chain.toArray(X509Certificate[]::new);
    try {
      authorities.checkServerTrusted(own, "UNKNOWN"); // the auth type of TLS 1.3
      authorities.checkClientTrusted(own, own[0].getPublicKey().getAlgorithm());
    } catch (CertificateException | RuntimeException e) { // see ChainRejection.ofNameConstraints
      requireEllipticCurves(files, chain, e);
      throw new IOException(ChainRejection.ofMember(this, e).describe(files), e);
    }
  }

  List<X509Certificate> trusted() {
    return List.of(authorities.getAcceptedIssuers());
  }

  /** Accepts only regular files: a pipe could block, and a device may never end. */
  private static byte[] content(Path file) throws IOException {
    try {
      if (!Files.readAttributes(file, BasicFileAttributes.class).isRegularFile()) {
        throw new IOException(
            file + " is not a regular file: pipes, devices and directories are not supported");
      }
      try (InputStream in = Files.newInputStream(file)) {
        byte[] bytes = in.readNBytes(FILE_BYTES_MAX + 1);
        if (bytes.length > FILE_BYTES_MAX) {
          throw new IOException(
              "%s is larger than 1 MiB: check that it is the key or certificate file"
                  .formatted(file));
        }
        return bytes;
      }
    } catch (NoSuchFileException e) {
      throw new IOException("there is no file " + file, e);
    } catch (AccessDeniedException e) {
      throw new IOException(
          "permission denied: " + file + "; make it readable for this process", e);
    }
  }

  private static X509TrustManager authorities(List<X509Certificate> trusted) throws IOException {
    try {
      KeyStore store = KeyStore.getInstance("PKCS12");
      store.load(null, null);
      for (int i = 0; i < trusted.size(); i++) {
        store.setCertificateEntry("trusted" + i, trusted.get(i));
      }
      TrustManagerFactory factory = TrustManagerFactory.getInstance("PKIX");
      factory.init(store);
      for (TrustManager manager : factory.getTrustManagers()) {
        if (manager instanceof X509TrustManager x509) {
          return x509;
        }
      }
      throw new IOException("this JVM has no trust manager for X.509");
    } catch (GeneralSecurityException e) {
      throw new IOException("the trusted certificates cannot be used: " + e.getMessage(), e);
    }
  }

  /** Omits the private key. */
  @Override
  public String toString() {
    return chain.getFirst().getSubjectX500Principal().toString();
  }

  private interface Part<T> {
    T of(Credentials credentials) throws IOException, GeneralSecurityException;
  }
}
