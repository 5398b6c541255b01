package io.leasehold.harness.chaos.workload;

import io.leasehold.harness.process.JsonClient;
import io.leasehold.raft.RaftLeases;
import io.leasehold.server.HostPort;
import io.leasehold.server.http.HttpAccess;
import io.leasehold.server.http.NodeHttp;
import io.leasehold.store.Member;
import io.leasehold.store.TlsFiles;
import io.leasehold.store.tls.HttpsCertificate;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import java.io.IOException;
import java.net.http.HttpClient;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** Sets up both ends of a run's HTTP connections. */
final class WorkloadHttp {

  private WorkloadHttp() {}

  /** Serves the server's lease routes until the process exits. A run needs no other route. */
  static void serve(String id, HostPort address, RaftLeases leases, Optional<TlsFiles> tls)
      throws IOException {
    HttpAccess access = HttpAccess.of(address, Optional.of(HttpBalancer.TOKEN));
    if (tls.isPresent()) {
      access =
          access.withHttps(
              new HttpsCertificate(tls.get(), System::nanoTime, InstantSource.system()));
    }
    var _ =
        NodeHttp.startClient(
            address,
            access,
            id,
            leases,
            () ->
                CompletableFuture.failedFuture(
                    new UnsupportedOperationException("a chaos member reports no health")),
            Optional::empty,
            new PrometheusMeterRegistry(PrometheusConfig.DEFAULT));
  }

  static LeaseEndpoint connect(List<Member> members, Optional<Path> caFile) throws IOException {
    HttpClient.Builder http = JsonClient.newHttp();
    if (caFile.isPresent()) {
      http.sslContext(HttpsCertificate.trusting(caFile.get()));
    }
    return new HttpBalancer(http.build(), caFile.isPresent() ? "https" : "http", members);
  }
}
