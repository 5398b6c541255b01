package io.leasehold.bench.compare;

import com.fasterxml.jackson.databind.JsonNode;
import io.leasehold.harness.process.LocalCluster;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/** Three standalone members with the JVM's default options. */
final class LeaseholdHttp implements HttpCluster {

  private final LocalCluster members;

  LeaseholdHttp(Path directory) {
    members = LocalCluster.start(LocalCluster.plan(directory, Site.NODES, List.of()));
  }

  @Override
  public List<Integer> ports() {
    return members.ids().stream().map(id -> members.plan(id).http().port()).toList();
  }

  @Override
  public Request acquire(String name, Duration ttl, Function<Request, JsonNode> http) {
    String path = "/leases/" + name;
    Map<String, String> fields =
        Map.of("owner", name, "ttl", ttl.toSeconds() + "s", "renewal", "caller");
    JsonNode grant = http.apply(Request.of(path + "/acquire", fields));
    return Request.of(path + "/renew", Map.of("holdId", grant.required("holdId")));
  }

  @Override
  public boolean isAlive(JsonNode response) {
    return response.required("alive").asBoolean();
  }

  @Override
  public void close() {
    members.killAll();
    members.close();
  }
}
