package io.leasehold.harness.neighbours;

import io.leasehold.harness.drill.Credential;
import io.leasehold.server.HostPort;
import io.leasehold.store.TlsFiles;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;

/** The tokens and TLS files of a run, which both of its processes read. */
record Secrets(Path directory, boolean tls) {

  static final String BYSTANDER = "bystander";
  static final String ADMIN = "admin";
  static final String NEIGHBOUR = "neighbour";

  /** The faulty application's identity for the requests that need an admin. */
  static final String SCRIPT = "script";

  private static final String STORE_PASSWORD = "drill";

  void create(List<String> members) throws IOException, GeneralSecurityException {
    Credential ca = Credential.newCa();
    Files.writeString(pem("ca"), ca.certificatePem());
    for (String id : members) {
      String name = "leasehold:" + Members.CLUSTER + "/" + id;
      write(id, ca.issue(name, InetAddress.getByName(HostPort.LOOPBACK)), ca);
    }
    StringBuilder tokens = new StringBuilder();
    for (String identity : List.of(BYSTANDER, ADMIN, NEIGHBOUR, SCRIPT)) {
      write(identity, ca.issue("leasehold-client:" + Members.CLUSTER + "/" + identity), ca);
      String token = UUID.randomUUID().toString();
      Files.writeString(directory.resolve(identity + ".token"), token);
      tokens.append(identity).append('=').append(token).append('\n');
    }
    Files.writeString(identities(), tokens);
  }

  private void write(String owner, Credential credential, Credential ca)
      throws IOException, GeneralSecurityException {
    Files.writeString(pem(owner), credential.keyPem() + credential.certificatePem());
    KeyStore store = KeyStore.getInstance("JKS");
    store.load(null, null);
    char[] password = STORE_PASSWORD.toCharArray();
    store.setKeyEntry(
        "key", credential.key(), password, new Certificate[] {credential.certificate()});
    store.setCertificateEntry("ca", ca.certificate());
    try (OutputStream out = Files.newOutputStream(directory.resolve(owner + ".jks"))) {
      store.store(out, password);
    }
  }

  Path identities() {
    return directory.resolve("identities");
  }

  Path pem(String owner) {
    return directory.resolve(owner + ".pem");
  }

  TlsFiles files(String owner) {
    return new TlsFiles(pem(owner), pem(owner), pem("ca"));
  }

  /**
   * A client's credentials.
   *
   * @param tls empty for plaintext
   */
  record Identity(String token, Optional<SSLContext> tls) {}

  Identity identity(String name) {
    try {
      return new Identity(
          Files.readString(directory.resolve(name + ".token")),
          tls ? Optional.of(context(name)) : Optional.empty());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("cannot load the key of " + name, e);
    }
  }

  private SSLContext context(String name) throws IOException, GeneralSecurityException {
    KeyStore store = KeyStore.getInstance("JKS");
    try (InputStream in = Files.newInputStream(directory.resolve(name + ".jks"))) {
      store.load(in, STORE_PASSWORD.toCharArray());
    }
    KeyManagerFactory keys = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
    keys.init(store, STORE_PASSWORD.toCharArray());
    TrustManagerFactory trust = TrustManagerFactory.getInstance("PKIX");
    trust.init(store);
    SSLContext context = SSLContext.getInstance("TLSv1.3");
    context.init(keys.getKeyManagers(), trust.getTrustManagers(), null);
    return context;
  }
}
