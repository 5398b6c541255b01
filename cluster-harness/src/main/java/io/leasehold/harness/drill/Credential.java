package io.leasehold.harness.drill;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.math.BigInteger;
import java.net.InetAddress;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.PrivateKey;
import java.security.Signature;
import java.security.cert.Certificate;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Base64;
import java.util.HexFormat;
import java.util.Locale;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import javax.security.auth.x500.X500Principal;
import org.jspecify.annotations.Nullable;

/** A key and its certificate. Encoded here, because keytool would start a JVM for each one. */
public record Credential(PrivateKey key, X509Certificate certificate) {

  private static final int INTEGER = 0x02;
  private static final int BIT_STRING = 0x03;
  private static final int OCTET_STRING = 0x04;
  private static final int GENERALIZED_TIME = 0x18;
  private static final int SEQUENCE = 0x30;
  private static final int DNS_NAME = 0x82;
  private static final int URI_NAME = 0x86;
  private static final int IP_ADDRESS = 0x87;
  private static final int EXTENSIONS = 0xa3;
  private static final String VERSION_3 = "a003020102";
  private static final String ECDSA_WITH_SHA256 = "300a06082a8648ce3d040302";
  private static final String BASIC_CONSTRAINTS_CA = "300f0603551d130101ff040530030101ff";
  private static final String SUBJECT_ALT_NAME = "0603551d11";
  private static final DateTimeFormatter TIME =
      DateTimeFormatter.ofPattern("uuuuMMddHHmmss'Z'", Locale.ROOT).withZone(ZoneOffset.UTC);
  private static final AtomicLong SERIAL = new AtomicLong();

  public static Credential newCa() {
    return create(null, hex(BASIC_CONSTRAINTS_CA));
  }

  /**
   * Issues a certificate for a new key, with the URI and the addresses as its alternative names.
   */
  public Credential issue(String uri, InetAddress... addresses) {
    return issueWith(uri, Stream.of(addresses).map(host -> der(IP_ADDRESS, host.getAddress())));
  }

  /** Like {@link #issue(String, InetAddress...)}, with a host name. */
  public Credential issueForHost(String uri, String host) {
    return issueWith(uri, Stream.of(der(DNS_NAME, host.getBytes(StandardCharsets.US_ASCII))));
  }

  private Credential issueWith(String uri, Stream<byte[]> hosts) {
    Stream<byte[]> identity = Stream.of(der(URI_NAME, uri.getBytes(StandardCharsets.US_ASCII)));
    byte[] names = der(SEQUENCE, Stream.concat(identity, hosts).toArray(byte[][]::new));
    return create(this, der(SEQUENCE, hex(SUBJECT_ALT_NAME), der(OCTET_STRING, names)));
  }

  private static Credential create(@Nullable Credential issuer, byte[] extension) {
    try {
      KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
      generator.initialize(256);
      KeyPair keys = generator.generateKeyPair();
      long serial = SERIAL.incrementAndGet();
      X500Principal subject = new X500Principal("CN=drill " + serial);
      byte[] body =
          der(
              SEQUENCE,
              hex(VERSION_3),
              der(INTEGER, BigInteger.valueOf(serial).toByteArray()),
              hex(ECDSA_WITH_SHA256),
              (issuer == null ? subject : issuer.certificate.getSubjectX500Principal())
                  .getEncoded(),
              der(SEQUENCE, inDays(-2), inDays(365)),
              subject.getEncoded(),
              keys.getPublic().getEncoded(),
              der(EXTENSIONS, der(SEQUENCE, extension)));
      Signature signature = Signature.getInstance("SHA256withECDSA");
      signature.initSign(issuer == null ? keys.getPrivate() : issuer.key);
      signature.update(body);
      byte[] signed =
          der(
              SEQUENCE,
              body,
              hex(ECDSA_WITH_SHA256),
              der(BIT_STRING, new byte[1], signature.sign()));
      Certificate certificate =
          CertificateFactory.getInstance("X.509")
              .generateCertificate(new ByteArrayInputStream(signed));
      return new Credential(keys.getPrivate(), (X509Certificate) certificate);
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("cannot create a certificate", e);
    }
  }

  public String keyPem() {
    return pem("PRIVATE KEY", key.getEncoded());
  }

  public String certificatePem() {
    try {
      return pem("CERTIFICATE", certificate.getEncoded());
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("cannot encode a certificate", e);
    }
  }

  private static String pem(String label, byte[] bytes) {
    return "-----BEGIN %s-----\n%s\n-----END %s-----\n"
        .formatted(
            label, Base64.getMimeEncoder(64, new byte[] {'\n'}).encodeToString(bytes), label);
  }

  private static byte[] inDays(int days) {
    String time = TIME.format(Instant.now().plus(Duration.ofDays(days)));
    return der(GENERALIZED_TIME, time.getBytes(StandardCharsets.US_ASCII));
  }

  private static byte[] hex(String digits) {
    return HexFormat.of().parseHex(digits);
  }

  /** Encodes a DER value of less than 64 KiB. */
  private static byte[] der(int tag, byte[]... parts) {
    int length = Stream.of(parts).mapToInt(part -> part.length).sum();
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    out.write(tag);
    if (length > 0xff) {
      out.write(0x82);
      out.write(length >> 8);
    } else if (length > 0x7f) {
      out.write(0x81);
    }
    out.write(length);
    Stream.of(parts).forEach(out::writeBytes);
    return out.toByteArray();
  }
}
