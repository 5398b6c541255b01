package io.leasehold.store.member.connections;

import static java.util.Objects.requireNonNull;

import io.leasehold.store.PeerRefusal;
import io.leasehold.store.config.StoreConfig;
import io.leasehold.store.tls.NodeNames;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.Optional;
import java.util.Set;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;
import org.apache.ratis.thirdparty.io.grpc.Grpc;
import org.apache.ratis.thirdparty.io.grpc.ServerCall;

/** The remote end of a call on the client port. Thread-safe. */
public interface Caller {

  /** Returns the identity in the client's certificate; empty without TLS. */
  Optional<String> identity();

  /** Whether a list of identities includes this client. Only {@code *} includes a plaintext one. */
  default boolean isIn(Set<String> identities) {
    return identities.contains("*") || identity().filter(identities::contains).isPresent();
  }

  /** Counts and logs a rejection. */
  void rejected(String why);

  /** Closes the connection immediately. */
  void disconnect();

  /** Returns the caller of a call that has passed {@link ConnectionFilter#forClients}. */
  static Caller of(ServerCall<?, ?> call, StoreConfig config) {
    Connection connection = requireNonNull(call.getAttributes().get(Connection.ATTRIBUTE));
    Optional<String> identity = config.tls().map(_ -> certified(call, config));
    return new Caller() {
      @Override
      public Optional<String> identity() {
        return identity;
      }

      @Override
      public void rejected(String why) {
        connection.refused(PeerRefusal.NOT_OFFERED, why);
      }

      @Override
      public void disconnect() {
        connection.close();
      }
    };
  }

  private static String certified(ServerCall<?, ?> call, StoreConfig config) {
    SSLSession session = requireNonNull(call.getAttributes().get(Grpc.TRANSPORT_ATTR_SSL_SESSION));
    try {
      return NodeNames.requireClient((X509Certificate) session.getPeerCertificates()[0], config);
    } catch (SSLPeerUnverifiedException | CertificateException e) {
      throw new IllegalStateException("the handshake accepted an invalid certificate", e);
    }
  }
}
