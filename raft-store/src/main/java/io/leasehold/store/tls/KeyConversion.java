package io.leasehold.store.tls;

import io.leasehold.internal.text.Quoted;
import java.io.IOException;
import java.math.BigInteger;
import java.security.GeneralSecurityException;
import java.security.NoSuchAlgorithmException;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import javax.crypto.Cipher;
import javax.crypto.SecretKeyFactory;
import javax.crypto.spec.IvParameterSpec;
import javax.crypto.spec.PBEKeySpec;
import javax.crypto.spec.PBEParameterSpec;
import javax.crypto.spec.SecretKeySpec;
import org.bouncycastle.asn1.ASN1ObjectIdentifier;
import org.bouncycastle.asn1.ASN1OctetString;
import org.bouncycastle.asn1.DERNull;
import org.bouncycastle.asn1.nist.NISTObjectIdentifiers;
import org.bouncycastle.asn1.pkcs.EncryptedPrivateKeyInfo;
import org.bouncycastle.asn1.pkcs.KeyDerivationFunc;
import org.bouncycastle.asn1.pkcs.PBES2Parameters;
import org.bouncycastle.asn1.pkcs.PBKDF2Params;
import org.bouncycastle.asn1.pkcs.PKCS12PBEParams;
import org.bouncycastle.asn1.pkcs.PKCSObjectIdentifiers;
import org.bouncycastle.asn1.pkcs.PrivateKeyInfo;
import org.bouncycastle.asn1.pkcs.RSAPrivateKey;
import org.bouncycastle.asn1.sec.ECPrivateKey;
import org.bouncycastle.asn1.x509.AlgorithmIdentifier;
import org.bouncycastle.asn1.x9.X9ObjectIdentifiers;
import org.bouncycastle.crypto.PBEParametersGenerator;
import org.bouncycastle.crypto.generators.OpenSSLPBEParametersGenerator;
import org.bouncycastle.crypto.params.KeyParameter;

/**
 * Converts PKCS#1, SEC1 and encrypted keys to the plain PKCS#8 that the JDK reads.
 *
 * <p>This is the only class that uses Bouncy Castle. It takes ASN.1 structures and one key
 * derivation function from it and ciphers from the JDK, so no security provider is created or
 * registered.
 */
final class KeyConversion {

  /** Bounds the time that a corrupt iteration count can cost. */
  private static final int ITERATIONS_MAX = 5_000_000;

  private static final List<CbcCipher> CIPHERS =
      List.of(
          new CbcCipher("AES-128-CBC", NISTObjectIdentifiers.id_aes128_CBC, "AES", 128),
          new CbcCipher("AES-192-CBC", NISTObjectIdentifiers.id_aes192_CBC, "AES", 192),
          new CbcCipher("AES-256-CBC", NISTObjectIdentifiers.id_aes256_CBC, "AES", 256),
          new CbcCipher("DES-EDE3-CBC", PKCSObjectIdentifiers.des_EDE3_CBC, "DESede", 192));

  private static final Map<ASN1ObjectIdentifier, String> DERIVATIONS =
      Map.of(
          PKCSObjectIdentifiers.id_hmacWithSHA1, "PBKDF2WithHmacSHA1",
          PKCSObjectIdentifiers.id_hmacWithSHA224, "PBKDF2WithHmacSHA224",
          PKCSObjectIdentifiers.id_hmacWithSHA256, "PBKDF2WithHmacSHA256",
          PKCSObjectIdentifiers.id_hmacWithSHA384, "PBKDF2WithHmacSHA384",
          PKCSObjectIdentifiers.id_hmacWithSHA512, "PBKDF2WithHmacSHA512");

  private KeyConversion() {}

  /**
   * Returns the key in a block as unencrypted PKCS#8.
   *
   * @throws NoSuchAlgorithmException if the key's format or encryption is unsupported
   */
  static byte[] toPkcs8(PemBlock block, char[] password)
      throws IOException, GeneralSecurityException {
    Optional<String> dekInfo = block.dekInfo();
    byte[] der =
        dekInfo.isPresent()
            ? decryptTraditional(block.der(), dekInfo.get(), password)
            : block.der();
    return switch (block.label()) {
      case "RSA PRIVATE KEY" -> fromPkcs1(RSAPrivateKey.getInstance(der));
      case "EC PRIVATE KEY" -> fromSec1(ECPrivateKey.getInstance(der));
      case "ENCRYPTED PRIVATE KEY" -> decryptPkcs8(der, password);
      default -> throw new NoSuchAlgorithmException(block.label());
    };
  }

  private static byte[] fromPkcs1(RSAPrivateKey key) throws IOException {
    var algorithm = new AlgorithmIdentifier(PKCSObjectIdentifiers.rsaEncryption, DERNull.INSTANCE);
    return new PrivateKeyInfo(algorithm, key).getEncoded();
  }

  private static byte[] fromSec1(ECPrivateKey key) throws IOException {
    var algorithm =
        new AlgorithmIdentifier(X9ObjectIdentifiers.id_ecPublicKey, key.getParametersObject());
    return new PrivateKeyInfo(algorithm, key).getEncoded();
  }

  private static byte[] decryptTraditional(byte[] encrypted, String dekInfo, char[] password)
      throws GeneralSecurityException {
    String[] cipherAndIv = dekInfo.split(",", 2);
    CbcCipher cipher = cipher(cipherAndIv[0]);
    byte[] iv = HexFormat.of().parseHex(cipherAndIv[1]);
    var derivation = new OpenSSLPBEParametersGenerator();
    derivation.init(
        PBEParametersGenerator.PKCS5PasswordToUTF8Bytes(password), Arrays.copyOf(iv, 8));
    var key = (KeyParameter) derivation.generateDerivedParameters(cipher.keyBits());
    return cipher.decrypt(key.getKey(), iv, encrypted);
  }

  /** The JDK's own PBES2 lacks 3DES, which {@code openssl req} 3.0 uses by default. */
  private static byte[] decryptPkcs8(byte[] der, char[] password) throws GeneralSecurityException {
    EncryptedPrivateKeyInfo info = EncryptedPrivateKeyInfo.getInstance(der);
    AlgorithmIdentifier scheme = info.getEncryptionAlgorithm();
    if (!scheme.getAlgorithm().equals(PKCSObjectIdentifiers.id_PBES2)) {
      return decryptPbes1(scheme, info.getEncryptedData(), password);
    }
    PBES2Parameters pbes2 = PBES2Parameters.getInstance(scheme.getParameters());
    CbcCipher cipher = cipher(pbes2.getEncryptionScheme().getAlgorithm().getId());
    byte[] iv =
        ASN1OctetString.getInstance(pbes2.getEncryptionScheme().getParameters()).getOctets();
    byte[] key = deriveKey(pbes2.getKeyDerivationFunc(), password, cipher.keyBits());
    return cipher.decrypt(key, iv, info.getEncryptedData());
  }

  private static byte[] deriveKey(KeyDerivationFunc function, char[] password, int bits)
      throws GeneralSecurityException {
    if (!function.getAlgorithm().equals(PKCSObjectIdentifiers.id_PBKDF2)) {
      throw new NoSuchAlgorithmException("a key derivation other than PBKDF2");
    }
    PBKDF2Params parameters = PBKDF2Params.getInstance(function.getParameters());
    String name = DERIVATIONS.get(parameters.getPrf().getAlgorithm());
    if (name == null) {
      throw new NoSuchAlgorithmException("PBKDF2 with " + parameters.getPrf().getAlgorithm());
    }
    var spec =
        new PBEKeySpec(
            password, parameters.getSalt(), iterations(parameters.getIterationCount()), bits);
    return SecretKeyFactory.getInstance(name).generateSecret(spec).getEncoded();
  }

  @SuppressWarnings("InsecureCryptoUsage") // the file dictates the cipher
  private static byte[] decryptPbes1(AlgorithmIdentifier scheme, byte[] encrypted, char[] password)
      throws GeneralSecurityException {
    String oid = scheme.getAlgorithm().getId();
    Cipher cipher = Cipher.getInstance(oid);
    PKCS12PBEParams parameters = PKCS12PBEParams.getInstance(scheme.getParameters());
    cipher.init(
        Cipher.DECRYPT_MODE,
        SecretKeyFactory.getInstance(oid).generateSecret(new PBEKeySpec(password)),
        new PBEParameterSpec(parameters.getIV(), iterations(parameters.getIterations())));
    return cipher.doFinal(encrypted);
  }

  private static int iterations(BigInteger count) throws NoSuchAlgorithmException {
    if (count.compareTo(BigInteger.valueOf(ITERATIONS_MAX)) > 0) {
      throw new NoSuchAlgorithmException("more than " + ITERATIONS_MAX + " iterations");
    }
    return count.intValueExact();
  }

  private static CbcCipher cipher(String nameOrOid) throws NoSuchAlgorithmException {
    return CIPHERS.stream()
        .filter(cipher -> cipher.name().equals(nameOrOid) || cipher.oid().getId().equals(nameOrOid))
        .findFirst()
        .orElseThrow(() -> new NoSuchAlgorithmException("cipher " + Quoted.text(nameOrOid)));
  }

  private record CbcCipher(String name, ASN1ObjectIdentifier oid, String algorithm, int keyBits) {

    @SuppressWarnings("InsecureCryptoUsage") // the file dictates the cipher
    byte[] decrypt(byte[] key, byte[] iv, byte[] encrypted) throws GeneralSecurityException {
      Cipher cipher = Cipher.getInstance(algorithm + "/CBC/PKCS5Padding");
      cipher.init(Cipher.DECRYPT_MODE, new SecretKeySpec(key, algorithm), new IvParameterSpec(iv));
      return cipher.doFinal(encrypted);
    }
  }
}
