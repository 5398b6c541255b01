package io.leasehold.server.node;

import io.leasehold.server.HostPort;
import io.leasehold.server.http.HttpAccess;
import io.leasehold.server.http.NodeHttp;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/** The running member or remote client behind a node's HTTP API. Thread-safe. */
interface Backend extends AutoCloseable {

  NodeHttp startHttp(HostPort address, HttpAccess access, PrometheusMeterRegistry registry);

  /** Describes the cluster, for the startup message. */
  String cluster();

  /** Returns why this node cannot serve yet, if it is waiting to join. */
  Optional<String> waitsFor();

  /** Returns the leader's id, if this node is a serving member that knows one. */
  Optional<String> leaderIfServing();

  /** Completes with whether the readiness probe passes. */
  CompletionStage<Boolean> serves();

  /** Returns why only a restart helps, if so. A client never needs one. */
  default Optional<String> restartReason() {
    return Optional.empty();
  }

  @Override
  void close();
}
