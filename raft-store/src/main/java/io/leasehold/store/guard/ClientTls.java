package io.leasehold.store.guard;

import io.leasehold.store.TlsFiles;
import java.io.IOException;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import javax.net.ssl.SSLEngine;
import org.apache.ratis.thirdparty.io.grpc.netty.GrpcSslContexts;
import org.apache.ratis.thirdparty.io.grpc.util.AdvancedTlsX509KeyManager;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.SslContext;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.SslContextBuilder;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.SslProvider;

/**
 * A client's side of mutual TLS. It accepts any member of the cluster at any address, so that load
 * balancers work. Load it again for each connection to pick up renewed files.
 */
public final class ClientTls {

  private ClientTls() {}

  /**
   * Reads the files, which may block.
   *
   * @param files the client's key and certificate; its identity mapping recognizes the members
   * @throws IOException naming the file and the problem
   */
  public static SslContext load(String cluster, TlsFiles files) throws IOException {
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
