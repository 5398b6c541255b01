package io.leasehold.harness.drill;

import io.leasehold.store.TlsFiles;
import io.leasehold.store.TlsIdentity;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.SocketException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManagerFactory;

/** The CA and the TLS files of one run. All members and clients share one file of trusted CAs. */
final class Certificates {

  static final String CLIENT = "admin";

  private static final int HANDSHAKE_LIMIT_MILLIS = 5_000;

  private final Path directory;
  private final Map<String, Credential> installed = new HashMap<>();
  private Credential ca = Credential.newCa();
  private boolean mapped;

  Certificates(Path directory) {
    this.directory = directory;
    trustOnlyCurrentCa();
  }

  /** Issues further certificates from a new CA, and trusts both. */
  void addCa() {
    Credential old = ca;
    ca = Credential.newCa();
    install("ca", old.certificatePem() + ca.certificatePem());
  }

  void trustOnlyCurrentCa() {
    install("ca", ca.certificatePem());
  }

  /** Uses SPIFFE names in the TLS settings and member certificates that are created from now on. */
  void mapIdentities() {
    mapped = true;
  }

  void installMember(String cluster, String id) {
    install(id, ca.issue((mapped ? "spiffe://drill.example/" : "leasehold:") + cluster + "/" + id));
  }

  Credential issueClient(String cluster) {
    return ca.issue("leasehold-client:" + cluster + "/" + CLIENT);
  }

  void install(String owner, Credential credential) {
    installed.put(owner, credential);
    install(owner, credential.keyPem() + credential.certificatePem());
  }

  private void install(String name, String pem) {
    try {
      Files.move(Files.writeString(file("next"), pem), file(name), StandardCopyOption.ATOMIC_MOVE);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  Credential installed(String owner) {
    return Objects.requireNonNull(installed.get(owner));
  }

  /**
   * Returns the TLS settings of a member or the client. The client has the SPIFFE identity mapping
   * from the start, so that it keeps running when the members adopt the mapping.
   */
  TlsFiles files(String cluster, String owner) {
    TlsFiles files = new TlsFiles(file(owner), file(owner), file("ca"));
    return mapped || owner.equals(CLIENT)
        ? files.withIdentity(TlsIdentity.parse("spiffe://drill.example/" + cluster + "/{id}"))
        : files;
  }

  private Path file(String name) {
    return directory.resolve(name + ".pem");
  }

  /** Returns whether a member presents its installed certificate, and accepts this client. */
  boolean connects(Credential client, String member, int port) {
    try (SSLSocket socket =
        (SSLSocket)
            context(client, installed(member))
                .getSocketFactory()
                .createSocket(Cluster.HOST, port)) {
      SSLParameters parameters = socket.getSSLParameters();
      parameters.setApplicationProtocols(new String[] {"h2"});
      socket.setSSLParameters(parameters);
      socket.setSoTimeout(HANDSHAKE_LIMIT_MILLIS);
      try {
        // In TLS 1.3, only the server's first data shows that it has accepted the client.
        return socket.getInputStream().read() >= 0;
      } catch (SSLException | SocketException rejected) {
        return false;
      }
    } catch (IOException | GeneralSecurityException e) {
      throw new IllegalStateException("cannot connect to " + member + ": " + e, e);
    }
  }

  private static SSLContext context(Credential client, Credential server)
      throws IOException, GeneralSecurityException {
    char[] password = CLIENT.toCharArray();
    KeyStore store = KeyStore.getInstance("JKS");
    store.load(null, null);
    store.setKeyEntry("client", client.key(), password, new Certificate[] {client.certificate()});
    store.setCertificateEntry("server", server.certificate());
    KeyManagerFactory keys = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
    keys.init(store, password);
    TrustManagerFactory trust = TrustManagerFactory.getInstance("PKIX");
    trust.init(store);
    SSLContext context = SSLContext.getInstance("TLSv1.3");
    context.init(keys.getKeyManagers(), trust.getTrustManagers(), null);
    return context;
  }
}
