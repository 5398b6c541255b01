package io.leasehold.harness.up;

import static io.leasehold.harness.TestPrograms.leasehold;
import static io.leasehold.harness.TestPrograms.outputOf;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.leasehold.harness.process.ChildProcess;
import io.leasehold.harness.process.JsonClient;
import io.leasehold.harness.process.Program;
import io.leasehold.server.wire.Wire;
import java.io.IOException;
import java.net.http.HttpClient;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/** The command {@code up} and its server, without a browser. */
final class UpIT {

  @TempDir Path temporary;
  private final HttpClient http = JsonClient.newHttp().build();

  @Test
  void partitionedNodeLosesItsLeaseAndRestartReusesTheDataDirectory() throws Exception {
    Path folder = temporary.resolve("kept");
    String token;
    List<Long> nodes;
    try (UpProcess up = UpProcess.start(temporary, "--http=0", "--dir=" + folder)) {
      nodes = up.nodes();
      token = granted(up, acquire("n1"));
      assertThat(post(up, "nodes/n1/cut", "{}").body()).contains("n1 was partitioned");
      awaitState(up, state -> state.at("/leases/held").asInt(-1) == 0, "the expiry of n1's lease");
      assertThat(granted(up, acquire("n2"))).isGreaterThan(token);
      assertThat(post(up, "nodes/n1/heal", "{}").statusCode()).isEqualTo(200);
      awaitState(
          up,
          state ->
              Stream.of(0, 1, 2).allMatch(n -> state.at("/nodes/" + n + "/isHealthy").asBoolean()),
          "recovery from the partition");
      token = granted(up, acquire("n1").replace("printer", "other"));
      up.terminate();
    }
    assertThat(nodes).hasSize(3).allMatch(UpProcess::isGone);

    try (UpProcess up = UpProcess.start(temporary, "--http=0", "--dir=" + folder)) {
      assertThat(up.nodes()).as("the nodes after the restart").hasSize(3);
      assertThat(granted(up, acquire("n3").replace("printer", "third"))).isGreaterThan(token);
      up.terminate();
    }
    assertThat(temporary).isDirectoryNotContaining(file -> !file.equals(folder));
  }

  @Test
  void invalidRequestsAreRejectedAndKillLeavesNoProcess() throws Exception {
    List<Long> nodes;
    try (UpProcess up = UpProcess.start(temporary, "--http=0", "--nodes=1")) {
      nodes = up.nodes();
      for (var headers :
          List.of(Map.of("Content-Type", "text/plain"), Map.of("Origin", "http://evil.example"))) {
        assertThat(page(up).withHeaders(headers).post("nodes/n1/kill", "{}").join().statusCode())
            .isEqualTo(403);
      }
      assertThat(post(up, "nodes/n9/kill", "{}").statusCode()).isEqualTo(404);
      assertThat(post(up, "nodes/n1/melt", "{}").statusCode()).isEqualTo(404);
      assertThat(post(up, "acquire", "{\"node\":\"n1\"}").body()).contains("name is missing");
      assertThat(post(up, "acquire", acquire("n1").replace("2s", "1ms")).statusCode())
          .isEqualTo(400);
      assertThat(post(up, "acquire", acquire("n1").replace("printer", "\\ud800")).body())
          .contains("\"field\":\"name\"");
      HttpResponse<String> page = get(up, "");
      assertThat(page.headers().firstValue("Content-Security-Policy").orElse(""))
          .startsWith("default-src 'none'; script-src 'self'");
      assertThat(page.body()).doesNotContain("http:", "https:", "<style", "onclick");
      assertThat(nodes).noneMatch(UpProcess::isGone);
      assertThat(post(up, "nodes/n1/pause", "{}").body()).contains("n1 was paused");
      assertThat(post(up, "acquire", acquire("n1")).body()).contains("resume it first");

      up.kill();
    }

    await("the node exits").until(() -> nodes.stream().allMatch(UpProcess::isGone));
  }

  @Test
  void failedStartKeepsTheLogsThatItNames() throws IOException {
    String output =
        outputOf(
            upInTemporary().options("-Dleasehold.class.path=" + temporary.resolve("missing.jar")),
            1);

    try (Stream<Path> kept = Files.list(temporary)) {
      assertThat(kept)
          .singleElement()
          .satisfies(folder -> {
            assertThat(folder.resolve("n1.err")).content().contains("ClassNotFoundException");
            assertThat(output).contains("the logs are kept in " + folder);
          });
    }
  }

  @Test
  void interruptedStartLeavesNoDirectory() {
    ChildProcess up = upInTemporary().start("up", Duration.ofMinutes(1));
    try {
      await("the node's process").atMost(Duration.ofMinutes(1)).until(() -> up.tree().size() > 1);

      up.terminate();

      up.awaitExit();
    } finally {
      up.kill();
    }
    assertThat(temporary).isEmptyDirectory();
  }

  private Program upInTemporary() {
    return leasehold("up", "--http=0", "--nodes=1").options("-Djava.io.tmpdir=" + temporary);
  }

  @Test
  void reportsAreServedInASandbox() throws Exception {
    Path run = Files.createDirectories(temporary.resolve("runs/monday"));
    Files.writeString(run.resolve("report.html"), "<!doctype html><title>run</title>");
    try (UpProcess up =
        UpProcess.start(
            temporary, "--http=0", "--nodes=1", "--reports=" + temporary.resolve("runs"))) {
      awaitState(up, state -> state.at("/reports/0/name").asString().equals("monday"), "the link");
      HttpResponse<String> report = get(up, "reports/monday");
      assertThat(report.body()).isEqualTo("<!doctype html><title>run</title>");
      assertThat(report.headers().allValues("Content-Security-Policy"))
          .singleElement()
          .asString()
          .startsWith("sandbox allow-scripts;");
      assertThat(get(up, "reports/%2e%2e").statusCode()).isEqualTo(404);
      up.terminate();
    }
  }

  private JsonClient page(UpProcess up) {
    return JsonClient.of(http, up.url());
  }

  private HttpResponse<String> get(UpProcess up, String path) {
    return page(up).get(path).join();
  }

  private static String acquire(String node) {
    return """
    {"node":"%s","name":"printer","owner":"a","ttl":"2s","wait":"0s"}\
    """
        .formatted(node);
  }

  /** Repeats an acquire while the response says that it is pending, and returns the token. */
  private String granted(UpProcess up, String acquire) {
    return await("a grant")
        .until(() -> post(up, "acquire", acquire).body(), answer -> answer.contains("token "))
        .replaceAll(".*token (\\d+).*", "$1");
  }

  private HttpResponse<String> post(UpProcess up, String path, String body) {
    String origin = up.url().substring(0, up.url().length() - 1);
    return page(up).withHeaders(Map.of("Origin", origin)).post(path, body).join();
  }

  /** Reads the page's stream until a state satisfies the condition. */
  private void awaitState(UpProcess up, Predicate<JsonNode> condition, String what) {
    try (Stream<String> lines = page(up).get("stream", BodyHandlers.ofLines()).join().body()) {
      long limit = System.nanoTime() + 30_000_000_000L;
      boolean isState = false;
      for (Iterator<String> each = lines.iterator(); each.hasNext(); ) {
        String line = each.next();
        if (isState
            && condition.test(Wire.read(line.substring("data: ".length()), JsonNode.class))) {
          return;
        }
        isState = line.equals("event: state");
        assertThat(System.nanoTime()).as(what).isLessThan(limit);
      }
    }
    throw new AssertionError("the stream has ended before " + what);
  }
}
