package io.leasehold.store.member.patches;

import org.apache.ratis.conf.Parameters;
import org.apache.ratis.grpc.GrpcConfigKeys;
import org.apache.ratis.grpc.GrpcFactory;
import org.apache.ratis.grpc.server.GrpcServices;
import org.apache.ratis.grpc.server.GrpcServicesImpl;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.SslContext;

/**
 * Gives Ratis' replication and election connections the node's TLS context. Ratis would build its
 * own, whose resumed sessions outlive a CA's removal and a certificate's expiry. Incoming
 * connections get their TLS from the services customizer.
 */
public abstract class OutgoingTlsFactory extends GrpcFactory {

  private static final String KEY = OutgoingTlsFactory.class.getName();

  private final Parameters parameters;

  public OutgoingTlsFactory(Parameters parameters) {
    super(parameters);
    this.parameters = parameters;
  }

  /** Sets the context. Without one, the connections use plaintext. */
  public static void setContext(Parameters parameters, SslContext context) {
    parameters.put(KEY, context, SslContext.class);
  }

  @Override
  public final GrpcServices newRaftServerRpc(RaftServer server) {
    return GrpcServicesImpl.newBuilder()
        .setServer(server)
        .setCustomizer(GrpcConfigKeys.Server.servicesCustomizer(parameters))
        .setServerSslContextForClient(parameters.get(KEY, SslContext.class))
        .build();
  }
}
