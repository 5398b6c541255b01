package io.leasehold.store.logging;

import java.util.logging.Level;
import java.util.logging.Logger;

/** Keeps gRPC's start quiet. Remote clients use it too, so it must not depend on Ratis itself. */
public final class GrpcLogging {

  public static final String TCP_METRICS_CLASS =
      "org.apache.ratis.thirdparty.io.grpc.netty.TcpMetrics";

  /** Logs at every start. The reference keeps its level from being garbage collected. */
  private static final Logger TCP_METRICS = Logger.getLogger(TCP_METRICS_CLASS);

  private GrpcLogging() {}

  /** Raises the logger's level if it would inherit {@code INFO}. */
  public static void hideStartupMessage() {
    if (TCP_METRICS.getLevel() == null
        && TCP_METRICS.isLoggable(Level.INFO)
        && !TCP_METRICS.isLoggable(Level.CONFIG)) {
      TCP_METRICS.setLevel(Level.WARNING);
    }
  }
}
