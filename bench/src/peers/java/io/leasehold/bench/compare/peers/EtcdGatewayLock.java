package io.leasehold.bench.compare.peers;

import io.leasehold.bench.compare.Contender;
import io.leasehold.bench.compare.Site;
import io.leasehold.bench.features.HttpCaller;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import tools.jackson.databind.JsonNode;

/**
 * A lock through etcd's JSON gateway. Each grant has an etcd lease of its own, because each of
 * Leasehold's grants over HTTP expires and is renewed separately.
 */
final class EtcdGatewayLock implements Contender {

  private final int port;
  private final byte[] key;
  private volatile String leaseId = "";

  EtcdGatewayLock(int port, String name) {
    this.port = port;
    this.key = name.getBytes(StandardCharsets.UTF_8);
  }

  @Override
  public CompletionStage<Boolean> acquire() {
    return post("lease/grant", Map.of("TTL", 120))
        .thenCompose(lease -> {
          leaseId = lease.required("ID").asString();
          var absent = Map.of("key", key, "target", "CREATE", "createRevision", 0);
          var put = Map.of("requestPut", Map.of("key", key, "lease", leaseId));
          return post("kv/txn", Map.of("compare", List.of(absent), "success", List.of(put)));
        })
        .thenApply(response -> response.required("succeeded").asBoolean());
  }

  @Override
  public CompletionStage<Boolean> acquire(Duration maxWait) {
    throw new UnsupportedOperationException("this lock has no queue");
  }

  @Override
  public CompletionStage<?> release() {
    return post("lease/revoke", Map.of("ID", leaseId));
  }

  CompletionStage<Boolean> isHeld() {
    return post("kv/range", Map.of("key", key)).thenApply(response -> response.has("kvs"));
  }

  private CompletionStage<JsonNode> post(String path, Map<String, ?> fields) {
    return HttpCaller.post(URI.create("http://" + Site.HOST + ":" + port + "/v3/" + path), fields);
  }
}
