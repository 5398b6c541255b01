package io.leasehold.bench.faults;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.TimeUnit.NANOSECONDS;

import io.leasehold.bench.process.Commands;
import io.leasehold.harness.process.FreePorts;
import io.leasehold.harness.process.JsonClient;
import io.leasehold.harness.process.Program;
import io.leasehold.server.node.NodeLog;
import io.leasehold.store.Member;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Runs one etcd member with its defaults, and calls it through its JSON gateway on loopback. */
final class EtcdNode implements NodeCommands.Store {

  /** Longer than etcd's own timeout of a request. */
  private static final Duration TIMEOUT = Duration.ofSeconds(10);

  private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
  private final JsonClient gateway;

  private EtcdNode(String url) {
    this.gateway = JsonClient.of(url + "/v3/").withTimeout(TIMEOUT);
  }

  /** Arguments: node id, members, and the parent of the data directories. */
  public static void main(String[] args) throws IOException {
    NodeLog.errorsOnly(); // The HTTP client would log every step of every request.
    String id = args[0];
    Map<String, String> peers = new TreeMap<>();
    Member.parseAll(args[1])
        .forEach(member -> peers.put(member.id(), "http://" + member.address()));
    String url = "http://127.0.0.1:" + FreePorts.find(1).getFirst();
    Process etcd =
        Program.of(
                "etcd",
                "--name=" + id,
                "--data-dir=" + Path.of(args[2], id),
                "--listen-client-urls=" + url,
                "--advertise-client-urls=" + url,
                "--listen-peer-urls=" + peers.get(id),
                "--initial-advertise-peer-urls=" + peers.get(id),
                "--initial-cluster="
                    + peers.entrySet().stream()
                        .map(Object::toString)
                        .collect(Collectors.joining(",")))
            .logTo(Path.of(args[2], id + ".log"))
            .builder()
            .start();
    try {
      Commands.serve(new NodeCommands(new EtcdNode(url))::run);
    } catch (RuntimeException e) {
      System.err.println(id + ": " + e);
    } finally {
      etcd.destroyForcibly();
    }
    System.exit(0);
  }

  private CompletableFuture<JsonNode> post(String path, Map<String, ?> body) {
    return gateway
        .post(path, body)
        .thenApply(response -> JsonMapper.shared().readTree(response.body()));
  }

  private JsonNode status() {
    return post("maintenance/status", Map.of()).join();
  }

  @Override
  public boolean leads() {
    JsonNode status = status();
    return status.path("leader").equals(status.required("header").required("member_id"));
  }

  @Override
  public long term() {
    return status().required("raftTerm").asLong();
  }

  /** Creates a key if it is absent, which is one commit. */
  @Override
  public CompletionStage<Boolean> acquire(String name) {
    String key = Base64.getEncoder().encodeToString(name.getBytes(UTF_8));
    return post(
            "kv/txn",
            Map.of(
                "compare", List.of(Map.of("key", key, "target", "CREATE", "create_revision", 0)),
                "success", List.of(Map.of("request_put", Map.of("key", key)))))
        .thenApply(response -> response.path("succeeded").asBoolean());
  }

  /** Like etcd's own client, a holder gives up one TTL after the last response to a renewal. */
  @Override
  public CompletionStage<BooleanSupplier> hold(String name, Duration ttl) {
    return post("lease/grant", Map.of("TTL", ttl.toSeconds()))
        .thenApply(grant -> {
          Map<String, ?> lease = Map.of("ID", grant.required("ID"));
          Probe renewals = new Probe(System::nanoTime);
          AtomicBoolean expired = new AtomicBoolean();
          Runnable renew =
              () -> {
                var _ =
                    post("lease/keepalive", lease)
                        .thenAccept(response -> {
                          // The result for an expired lease has no TTL.
                          if (!response.required("result").has("TTL")) {
                            expired.set(true);
                          }
                          renewals.onResponse(true);
                        });
              };
          long interval = ttl.toNanos() / 3;
          var _ = timer.scheduleWithFixedDelay(renew, interval, interval, NANOSECONDS);
          return () -> !expired.get() && renewals.longestPause() < ttl.toNanos();
        });
  }
}
