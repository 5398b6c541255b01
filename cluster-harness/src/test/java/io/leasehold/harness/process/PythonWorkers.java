package io.leasehold.harness.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpHandler;
import com.sun.net.httpserver.HttpServer;
import io.leasehold.server.HostPort;
import io.leasehold.server.wire.Wire;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import tools.jackson.databind.JsonNode;

/** Processes of the worker in docs/http.md, as printed, and the resource that they write to. */
final class PythonWorkers implements AutoCloseable {

  static final String TOKEN = "token-of-the-python-worker-test";
  static final Duration TTL = Duration.ofSeconds(10);
  static final Duration LIMIT = Duration.ofSeconds(30);

  /** A write that the resource received. It rejects none, so overlapping work would show. */
  record Write(String owner, long token, long at) {}

  private final Path directory;
  private final String lease;
  private final List<Write> writes = new CopyOnWriteArrayList<>();
  private final Processes workers = new Processes(LIMIT);
  private final List<String> owners = new ArrayList<>();
  private final HttpServer server;

  PythonWorkers(Path directory, String lease) throws IOException {
    this.directory = Files.createDirectories(directory);
    this.lease = lease;
    Matcher block =
        Pattern.compile("(?s)## A worker in Python\n.*?```python\n(.*?)```")
            .matcher(Files.readString(Path.of("../docs/http.md")));
    assertThat(block.find()).isTrue();
    Files.writeString(directory.resolve("worker.py"), block.group(1));
    server = HttpServer.create(new InetSocketAddress(HostPort.LOOPBACK, 0), 0);
    server.createContext(
        "/resource",
        exchange -> {
          JsonNode body = Wire.tree(exchange.getRequestBody().readAllBytes());
          write(body.required("owner").asString(), body.required("fencingToken").asLong());
          respond(exchange, Map.of());
        });
    server.setExecutor(task -> new Thread(task).start());
    server.start();
  }

  void start(String owner, List<String> members) {
    Program worker =
        Program.of("python3", "worker.py", lease, owner, serverUrl() + "/resource", members)
            .variables(Map.of("HTTP_TOKEN", TOKEN, "no_proxy", HostPort.LOOPBACK));
    workers.start(owner, worker.in(directory).logTo(directory.resolve(owner + ".log")));
    owners.add(owner);
  }

  /** Sends SIGTERM, and waits for the exit. */
  void terminate(String owner) {
    workers.get(owner).stop();
  }

  void kill(String owner) {
    workers.get(owner).kill();
  }

  void write(String owner, long token) {
    writes.add(new Write(owner, token, System.nanoTime()));
  }

  List<Write> writes() {
    return writes;
  }

  void awaitWrite(Predicate<Write> expected) {
    await().atMost(LIMIT).until(() -> writes.stream().anyMatch(expected));
  }

  /** Returns each write whose owner or token differs from that of the previous one. */
  List<Write> turns() {
    List<Write> turns = new ArrayList<>();
    Write previous = new Write("", 0, 0);
    for (Write write : writes) {
      if (write.token() != previous.token() || !write.owner().equals(previous.owner())) {
        turns.add(write);
      }
      previous = write;
    }
    return turns;
  }

  /** The resource's server, which can also stand in for a member. */
  String serverUrl() {
    return "http://" + HostPort.LOOPBACK + ":" + server.getAddress().getPort();
  }

  void route(String action, HttpHandler handler) {
    server.createContext("/leases/" + lease + "/" + action, handler);
  }

  static void respond(HttpExchange exchange, Map<String, ?> body) throws IOException {
    try (exchange) {
      exchange.sendResponseHeaders(200, 0);
      exchange.getResponseBody().write(Wire.text(body).getBytes(StandardCharsets.UTF_8));
    }
  }

  @Override
  public void close() {
    workers.close();
    server.stop(0);
    owners.forEach(owner -> System.out.println(owner + ":\n" + workers.get(owner).errorText()));
  }
}
