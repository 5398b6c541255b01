package io.leasehold.bench.compare;

import io.leasehold.harness.process.LocalCluster;
import io.leasehold.harness.process.NodePlan;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import tools.jackson.databind.JsonNode;

/** Three standalone members with the JVM's default options. */
final class LeaseholdHttp implements HttpCluster {

  private final LocalCluster cluster;

  /**
   * @param build the jar of another build, or empty
   */
  LeaseholdHttp(Path directory, String build) {
    cluster =
        LocalCluster.of(
            NodePlan.cluster("local", directory, Site.NODES, NodePlan.PATIENT_ELECTION, List.of()));
    if (!build.isEmpty()) {
      cluster.with((_, node) -> node.jar(Path.of(build)));
    }
    cluster.start();
  }

  @Override
  public List<Integer> ports() {
    return cluster.ids().stream().map(id -> cluster.plan(id).http().port()).toList();
  }

  @Override
  public boolean leads(int port, Function<Request, JsonNode> http) {
    String id = cluster.ids().get(ports().indexOf(port));
    return id.equals(cluster.client(id).status().join().leader());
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
    cluster.killAll();
    cluster.close();
  }
}
