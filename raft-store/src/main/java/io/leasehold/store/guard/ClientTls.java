package io.leasehold.store.guard;

import io.leasehold.store.TlsFiles;
import java.io.IOException;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.List;
import javax.net.ssl.SSLEngine;
import org.apache.ratis.thirdparty.io.grpc.netty.GrpcSslContexts;
import org.apache.ratis.thirdparty.io.grpc.util.AdvancedTlsX509KeyManager;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.SslContext;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.SslContextBuilder;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.SslProvider;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A client's side of mutual TLS. It accepts any member of the cluster at any address, so that load
 * balancers work. Thread-safe.
 */
public final class ClientTls {

  private static final Logger LOG = LoggerFactory.getLogger(ClientTls.class);

  private final String cluster;
  private final TlsFiles files;
  private List<Object> stamps;
  private SslContext context;

  /**
   * Reads the files, which may block.
   *
   * @param files the client's key and certificate; its identity mapping recognizes the members
   * @throws IOException naming the file and the problem
   */
  public ClientTls(String cluster, TlsFiles files) throws IOException {
    this.cluster = cluster;
    this.files = files;
    this.stamps = FileWatch.stamps(MemberTls.watched(files));
    this.context = load(cluster, files);
  }

  /**
   * Returns the context for a new connection, which may block. Parsing the key would slow a
   * failover, so the files are read again only after a change.
   */
  public synchronized SslContext context() {
    List<Object> now = FileWatch.stamps(MemberTls.watched(files));
    if (!now.equals(stamps)) {
      try {
        context = load(cluster, files);
        stamps = now;
      } catch (IOException e) {
        LOG.warn(
            "The client's TLS files cannot be reloaded; using their previous contents: {}",
            e.getMessage());
      }
    }
    return context;
  }

  private static SslContext load(String cluster, TlsFiles files) throws IOException {
    PemFiles pem = PemFiles.read(files);
    AdvancedTlsX509KeyManager keys = new AdvancedTlsX509KeyManager();
    keys.updateIdentityCredentials(pem.chain().toArray(X509Certificate[]::new), pem.key());
    EngineTrust members =
        new EngineTrust(pem::authorities) {
          @Override
          public void checkServerTrusted(X509Certificate[] chain, String authType, SSLEngine engine)
              throws CertificateException {
            authorities().checkServerTrusted(chain, authType);
            NodeNames.requireMember(chain[0], cluster, files.identity());
          }
        };
    SslContextBuilder builder =
        SslContextBuilder.forClient().keyManager(keys).trustManager(members);
    return GrpcSslContexts.configure(builder, SslProvider.JDK).protocols("TLSv1.3").build();
  }
}
