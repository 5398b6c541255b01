package io.leasehold.store;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.Key;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collections;
import java.util.List;
import java.util.stream.Stream;

/** Generates certificates with the JDK's keytool and writes them as PEM files. Thread-safe. */
public final class TestCertificates {

  private static final String PASSWORD = "changeit";

  private final Path folder;

  /** Writes to the given directory, which the caller must clean up. */
  public TestCertificates(Path folder) {
    this.folder = folder;
  }

  /**
   * Creates a CA with the given name.
   *
   * @param options additional keytool options
   */
  public synchronized TestCertificates authority(String name, String... options) {
    keytool(
        Stream.concat(
                Stream.of("-alias", name, "-dname", "CN=" + name, "-ext", "bc:c"),
                Stream.of(options))
            .toList());
    write(folder.resolve(name + ".crt"), pem("CERTIFICATE", encoded(name)));
    return this;
  }

  /** Creates an intermediate CA that may issue only URIs with the host {@code example.org}. */
  public TestCertificates uriConstrainedAuthority(String name, String signer) {
    String constraint = "3011a00f300d860b6578616d706c652e6f7267";
    return authority(name, "-signer", signer, "-ext", "2.5.29.30:critical=" + constraint);
  }

  /** Creates a certificate for a node of cluster {@code test}, with keytool's default validity. */
  public TlsFiles node(String id, String authority) {
    return certificate(id + "-" + authority, authority, "leasehold:test/" + id);
  }

  /**
   * Creates a certificate.
   *
   * @param uri the subject alternative name
   * @param validity additional keytool options
   */
  public synchronized TlsFiles certificate(
      String alias, String authority, String uri, String... validity) {
    keytool(
        Stream.concat(
                Stream.of(
                    "-alias",
                    alias,
                    "-dname",
                    "CN=" + alias,
                    "-ext",
                    "san=uri:" + uri,
                    "-signer",
                    authority),
                Stream.of(validity))
            .toList());
    Path key = folder.resolve(alias + ".key");
    Path chain = folder.resolve(alias + ".crt");
    write(key, pem("PRIVATE KEY", key(alias).getEncoded()));
    write(chain, pem("CERTIFICATE", encoded(alias)));
    return new TlsFiles(key, chain, folder.resolve(authority + ".crt"));
  }

  /** Writes the certificates of several CAs to one file. */
  public synchronized Path together(String... authorities) {
    Path all = folder.resolve(String.join("-and-", authorities) + ".crt");
    write(
        all,
        Stream.of(authorities)
            .map(each -> pem("CERTIFICATE", encoded(each)))
            .reduce("", String::concat));
    return all;
  }

  /** Returns the files with a chain that continues with the certificates of the given CAs. */
  public synchronized TlsFiles withIssuers(TlsFiles files, String... authorities) {
    try {
      StringBuilder chain = new StringBuilder(Files.readString(files.certificates()));
      for (String authority : authorities) {
        chain.append(Files.readString(folder.resolve(authority + ".crt")));
      }
      Path file = Files.writeString(Files.createTempFile(folder, "chain", ".crt"), chain);
      return new TlsFiles(files.key(), file, files.trusted());
    } catch (IOException e) {
      throw new IllegalStateException(e);
    }
  }

  /** Returns the files with a chain of the given length, which repeats a CA's certificate. */
  public TlsFiles withChainLength(TlsFiles files, int length, String authority) {
    return withIssuers(files, Collections.nCopies(length - 1, authority).toArray(String[]::new));
  }

  private void keytool(List<String> options) {
    List<String> command = new ArrayList<>();
    command.add(Path.of(System.getProperty("java.home"), "bin", "keytool").toString());
    command.addAll(List.of("-J-XX:TieredStopAtLevel=1", "-J-XX:+UseSerialGC"));
    // Deriving keys from the password would otherwise take half of keytool's time.
    for (String use : List.of("keyPbe", "certPbe", "mac")) {
      command.add("-J-Dkeystore.pkcs12." + use + "IterationCount=1");
    }
    command.addAll(List.of("-genkeypair", "-keyalg", "EC", "-groupname", "secp256r1"));
    command.addAll(List.of("-keystore", store().toString(), "-storepass", PASSWORD));
    command.addAll(options);
    try {
      Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
      String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
      if (process.waitFor() != 0) {
        throw new IllegalStateException(command + ": " + output);
      }
    } catch (IOException e) {
      throw new IllegalStateException(e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException(e);
    }
  }

  private Path store() {
    return folder.resolve("keys.p12");
  }

  private KeyStore keys() throws IOException, GeneralSecurityException {
    KeyStore keys = KeyStore.getInstance("PKCS12");
    try (InputStream in = Files.newInputStream(store())) {
      keys.load(in, PASSWORD.toCharArray());
    }
    return keys;
  }

  private Key key(String alias) {
    try {
      return keys().getKey(alias, PASSWORD.toCharArray());
    } catch (IOException | GeneralSecurityException e) {
      throw new IllegalStateException(e);
    }
  }

  private byte[] encoded(String alias) {
    try {
      Certificate certificate = keys().getCertificate(alias);
      return certificate.getEncoded();
    } catch (IOException | GeneralSecurityException e) {
      throw new IllegalStateException(e);
    }
  }

  public static String pem(String kind, byte[] bytes) {
    return "-----BEGIN %s-----\n%s\n-----END %s-----\n"
        .formatted(kind, Base64.getMimeEncoder(64, new byte[] {'\n'}).encodeToString(bytes), kind);
  }

  private static void write(Path file, String text) {
    try {
      Files.writeString(file, text);
    } catch (IOException e) {
      throw new IllegalStateException(e);
    }
  }
}
