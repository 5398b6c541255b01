package io.leasehold.server.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.LeaseProvider;
import io.leasehold.memory.InMemoryCluster;
import io.leasehold.server.client.NodeClient;
import io.leasehold.time.VirtualTime;
import io.vertx.core.http.HttpServerRequest;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

final class ListingsTest {

  @AutoClose
  private final InMemoryCluster cluster = InMemoryCluster.onVirtualTime(new VirtualTime());

  @AutoClose private final HttpPort port = new HttpPort();
  private final AtomicLong leasesInStore = new AtomicLong();

  @BeforeEach
  void listen() {
    LeaseProvider leases = cluster.node("n1");
    PortLimits limits = new PortLimits(PortLimits.of(leases).accounts(), leasesInStore::get);
    HttpAdmission admission = new HttpAdmission(port, new HttpUsage(limits.accounts()), limits);
    Listings listings = new Listings(leases.inspector(), admission, port::compute);
    port.listen(
        HttpNodes.ANY_PORT,
        new HttpPort.Service() {
          @Override
          public void admit(HttpServerRequest request) {}

          @Override
          public void serve(Exchange exchange) {
            exchange.identify(_ -> HttpCaller.unrestricted(false));
            listings.serve(exchange);
          }
        });
  }

  @Test
  void storeWithMoreLeasesThanTheHeapHasKibibytesIsListedOnlyInPages() {
    leasesInStore.set(Runtime.getRuntime().maxMemory() >> 10);
    assertThat(get("/leases").statusCode()).isEqualTo(200);

    leasesInStore.incrementAndGet();

    HttpResponse<String> whole = get("/leases");
    assertThat(whole.statusCode()).isEqualTo(503);
    assertThat(whole.body()).contains("does not fit", "?limit=");
    assertThat(get("/leases?limit=10000").statusCode()).isEqualTo(200);
  }

  private HttpResponse<String> get(String target) {
    URI uri = URI.create("http://127.0.0.1:" + port.port() + target);
    return NodeClient.newHttp()
        .sendAsync(HttpRequest.newBuilder(uri).build(), BodyHandlers.ofString())
        .join();
  }
}
