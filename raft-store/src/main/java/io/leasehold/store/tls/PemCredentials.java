package io.leasehold.store.tls;

import io.leasehold.store.config.InputText;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.CodingErrorAction;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.NoSuchAlgorithmException;
import java.security.PrivateKey;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.ArrayList;
import java.util.List;

/** A PEM file with any mix of key and certificates, or a single DER object. */
final class PemCredentials implements Credentials {

  private static final byte ASN1_SEQUENCE = 0x30;
  private static final String PKCS8 = "PRIVATE KEY";
  private static final String CONVERT =
      "supply an RSA, EC or EdDSA key, converted if necessary with openssl pkcs8 -topk8 -nocrypt";

  private final byte[] bytes;
  private final char[] password;
  private final List<PemBlock> blocks;

  PemCredentials(byte[] bytes, char[] password) throws IOException {
    this.bytes = bytes;
    this.password = password;
    this.blocks = PemBlock.split(InputText.decode(bytes, CodingErrorAction.REPLACE));
  }

  @Override
  public PrivateKey key() throws IOException, GeneralSecurityException {
    List<PemBlock> keys = blocks.stream().filter(block -> block.label().endsWith(PKCS8)).toList();
    if (keys.isEmpty()) {
      return fromPkcs8(Asn1Depth.checked(bytes));
    }
    // Like OpenSSL, take the first key.
    PemBlock key = keys.getFirst();
    byte[] der = key.der(); // Here, so that the password is not blamed for a malformed block.
    return key.label().equals(PKCS8) ? fromPkcs8(der) : converted(key);
  }

  private PrivateKey converted(PemBlock key) throws IOException {
    try {
      return fromPkcs8(KeyConversion.toPkcs8(key, password));
    } catch (NoSuchAlgorithmException e) {
      throw new IOException(
          "the key format is unsupported (%s); %s".formatted(e.getMessage(), CONVERT), e);
    } catch (IOException | GeneralSecurityException | RuntimeException e) {
      // Bouncy Castle reports malformed ASN.1 with various unchecked exceptions.
      if (key.dekInfo().isPresent() || key.label().startsWith("ENCRYPTED")) {
        throw Credentials.decryptionFailure(password, e);
      }
      throw new IOException("the %s block is malformed; %s".formatted(key.label(), CONVERT), e);
    } catch (LinkageError e) {
      throw new IOException(
          "this key format needs Bouncy Castle, which is missing or too old (%s); %s"
              .formatted(e, CONVERT),
          e);
    }
  }

  private static PrivateKey fromPkcs8(byte[] der) throws IOException {
    IOException failure = new IOException("it contains no usable private key; " + CONVERT);
    for (String algorithm : List.of("RSA", "EC", "EdDSA")) {
      try {
        return KeyFactory.getInstance(algorithm).generatePrivate(new PKCS8EncodedKeySpec(der));
      } catch (GeneralSecurityException e) {
        failure.addSuppressed(e);
      }
    }
    throw failure;
  }

  @Override
  public List<X509Certificate> chain() throws IOException {
    List<X509Certificate> found =
        new ArrayList<>(blocks.isEmpty() ? certificates(Asn1Depth.checked(bytes)) : List.of());
    for (PemBlock block : blocks) {
      if (block.label().endsWith("CERTIFICATE") || block.label().startsWith("PKCS")) {
        found.addAll(certificates(block));
      }
    }
    if (found.isEmpty()) {
      throw new IOException("it contains no certificate; configure the certificate file");
    }
    return found;
  }

  @Override
  public List<X509Certificate> trusted() throws IOException {
    return chain();
  }

  private static List<X509Certificate> certificates(PemBlock block) throws IOException {
    byte[] der = block.der();
    try {
      return certificates(der);
    } catch (IOException e) {
      // Such a block is readable if it has no trust settings. Ignoring them could trust a banned
      // CA.
      if (block.label().equals("TRUSTED CERTIFICATE")) {
        throw new IOException(
            "it has a TRUSTED CERTIFICATE block, whose OpenSSL trust settings are not supported; extract the block that you need, and convert it with openssl x509",
            e);
      }
      throw e;
    }
  }

  private static List<X509Certificate> certificates(byte[] der) throws IOException {
    try {
      if (der.length > 0 && der[0] != ASN1_SEQUENCE) {
        // The JDK would search it for PEM blocks, whose depth has not been checked.
        throw new CertificateException("it is not DER");
      }
      return CertificateFactory.getInstance("X.509")
          .generateCertificates(new ByteArrayInputStream(der))
          .stream()
          .map(X509Certificate.class::cast)
          .toList();
    } catch (CertificateException e) {
      throw new IOException(
          "a certificate is malformed; supply X.509 certificates as PEM, DER or PKCS12", e);
    }
  }
}
