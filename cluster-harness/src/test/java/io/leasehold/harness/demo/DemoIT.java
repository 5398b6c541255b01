package io.leasehold.harness.demo;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.leasehold.harness.process.ChildProcess;
import io.leasehold.harness.process.Program;
import io.leasehold.server.wire.Wire;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;

/** Runs the demo from the packaged jar, as a new user would. */
@Isolated
final class DemoIT {

  private static final Path JAR = Path.of("target", "cluster-harness.jar").toAbsolutePath();
  private static final Pattern PID = Pattern.compile("is up: pid ([0-9]+)");

  @TempDir Path temporary;
  @AutoClose private ChildProcess demo;

  @BeforeEach
  void start() {
    assertThat(JAR).as("made by mvn package").isRegularFile();
    Path java = Path.of(System.getProperty("java.home"), "bin", "java");
    demo =
        Program.of(java, "-Djava.io.tmpdir=" + temporary, "-jar", JAR, "demo", "--json")
            .start("demo", Duration.ofMinutes(2));
  }

  @Test
  void demoPassesAllChecksAndLeavesNoProcessOrFile() {
    List<JsonNode> lines = demo.lines().map(line -> Wire.read(line, JsonNode.class)).toList();

    assertThat(lines.stream().filter(line -> line.path("kind").asString().equals("promise")))
        .as("checks")
        .hasSizeGreaterThanOrEqualTo(14)
        .allMatch(line -> line.path("held").asBoolean());
    assertThat(lines.stream().map(line -> line.path("scene").asString()).distinct())
        .containsExactly("start", "contention", "kill", "pause", "leader", "end");
    assertThat(lines.get(0).path("text").asString()).startsWith("Starting three");
    assertThat(lines.get(2).path("text").asString()).startsWith("Waiting for");
    JsonNode end = lines.getLast();
    assertThat(end.path("kind").asString()).isEqualTo("end");
    assertThat(end.path("broken").asInt(-1)).isZero();
    assertThat(demo.awaitExit()).isZero();
    assertThat(lines.stream().map(line -> line.path("text").asString()).mapToLong(DemoIT::pid))
        .allMatch(DemoIT::isGone);
    assertThat(temporary).isEmptyDirectory();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void terminatedOrKilledDemoLeavesNoProcess(boolean byForce) {
    List<Long> nodes = demo.lines().map(DemoIT::pid).filter(pid -> pid > 0).limit(3).toList();
    assertThat(nodes).hasSize(3).noneMatch(DemoIT::isGone);

    if (byForce) {
      demo.tree().getFirst().destroyForcibly();
    } else {
      demo.terminate();
    }

    await("the nodes exit")
        .atMost(Duration.ofSeconds(20))
        .until(() -> nodes.stream().allMatch(DemoIT::isGone));
    if (!byForce) {
      demo.awaitExit();
      assertThat(temporary).isEmptyDirectory();
    }
  }

  private static long pid(String text) {
    Matcher matcher = PID.matcher(text);
    return matcher.find() ? Long.parseLong(matcher.group(1)) : 0;
  }

  private static boolean isGone(long pid) {
    return pid == 0 || ProcessHandle.of(pid).map(process -> !process.isAlive()).orElse(true);
  }
}
