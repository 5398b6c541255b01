package io.leasehold.raft.runtime;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.store.ChildJvm;
import io.leasehold.store.FreeMembers;
import io.leasehold.store.Member;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Runs the guide's program in three JVMs, with the manual's {@code logback.xml}. */
@DisabledOnOs(value = OS.WINDOWS, disabledReason = "Process.destroy runs no shutdown hooks there")
final class PlannedRestartIT {

  private static final List<String> IDS = List.of("n1", "n2", "n3");

  private final Map<String, Process> processes = new HashMap<>();

  /** How many sessions each member had opened before its latest start. */
  private final Map<String, Long> sessionsBefore = new HashMap<>();

  @TempDir Path root;

  @BeforeEach
  void startCluster() throws IOException {
    String members =
        FreeMembers.three().stream().map(Member::text).collect(Collectors.joining(","));
    Path source =
        Files.writeString(
            root.resolve("Poller.java"),
            block("tasks.md", "java", "class Poller").replaceFirst("n1=[^\"]+", members));
    Files.writeString(
        root.resolve("logback.xml"), block("monitoring.md", "xml", "<configuration>"));
    String classPath = System.getProperty("java.class.path");
    assertThat(
            ToolProvider.getSystemJavaCompiler()
                .run(null, null, null, "-proc:none", "-cp", classPath, source.toString()))
        .isZero();
    for (String id : IDS) {
      start(id);
    }
    for (String id : IDS) {
      awaitServing(id);
    }
  }

  @AfterEach
  void killCluster() throws InterruptedException {
    for (Process process : processes.values()) {
      process.destroyForcibly().waitFor();
    }
  }

  @Test
  void onlyAMemberThatIsReallyDownCausesAWarning() throws Exception {
    String killed = follower();
    processes.get(killed).destroyForcibly().waitFor();
    awaitWarnings(killed, 1);
    start(killed);
    awaitServing(killed);
    Nodes.await("the leader has noticed the return")
        .until(() -> count(all(), killed + " is responding again") > 0);
    assertThat(count(all(), "is shutting down")).isZero();
    List<String> before = warnings();

    restart(leader(), Duration.ofSeconds(2));
    restart(follower(), Duration.ofSeconds(20));
    String holder = holder();
    restart(holder, Duration.ofSeconds(5));
    Nodes.await("the singleton has moved").until(() -> !holder().equals(holder));
    assertThat(warnings()).isEqualTo(before);
    assertThat(all()).anyMatch(line -> line.matches(".* INFO .*Singleton poller started.*"));

    String stopped = follower();
    stop(stopped);
    awaitWarnings(stopped, count(before, stopped + " does not respond") + 1);
  }

  private static String block(String page, String language, String content) throws IOException {
    return Pattern.compile("(?s)```" + language + "\\R(.*?)```")
        .matcher(Files.readString(Path.of("../docs", page)))
        .results()
        .map(match -> match.group(1))
        .filter(block -> block.contains(content))
        .findFirst()
        .orElseThrow();
  }

  private void start(String id) throws IOException {
    long runs = count(lines(id), "Session of node " + id + " is open");
    sessionsBefore.put(id, runs);
    processes.put(
        id,
        new ChildJvm(root)
            .properties("logback.configurationFile=" + root.resolve("logback.xml"))
            .start(root.resolve(id + ".log"), "Poller", id));
  }

  private void stop(String id) throws InterruptedException {
    processes.get(id).destroy();
    assertThat(processes.get(id).waitFor(1, TimeUnit.MINUTES)).isTrue();
  }

  private void restart(String id, Duration away) throws Exception {
    stop(id);
    Nodes.await(id + " stays away").pollDelay(away).until(() -> !processes.get(id).isAlive());
    start(id);
    awaitServing(id);
  }

  private void awaitServing(String id) {
    Nodes.await(id + " serves")
        .atMost(Duration.ofMinutes(2))
        .until(
            () -> count(lines(id), "Session of node " + id + " is open") > sessionsBefore.get(id));
  }

  private void awaitWarnings(String id, long atLeast) {
    Nodes.await("a warning about " + id)
        .atMost(Duration.ofMinutes(2))
        .until(() -> count(warnings(), id + " does not respond") >= atLeast);
  }

  private String leader() throws IOException {
    return latest(".* node (n\\d): \\1 leads.*");
  }

  private String follower() throws IOException {
    String leader = leader();
    return IDS.stream().filter(id -> !id.equals(leader)).findFirst().orElseThrow();
  }

  private String holder() throws IOException {
    return all().stream()
        .filter(line -> line.matches("n\\d polls with token \\d+"))
        .max(Comparator.comparingLong(line -> Long.parseLong(line.replaceFirst(".* ", ""))))
        .orElseThrow()
        .substring(0, 2);
  }

  /** Returns the first group of the latest matching line. Lines begin with their time. */
  private String latest(String pattern) throws IOException {
    return all().stream()
        .filter(line -> line.matches(pattern))
        .max(Comparator.naturalOrder())
        .orElseThrow()
        .replaceFirst(pattern, "$1");
  }

  /** Returns the warnings and errors, without the pause reports that a busy machine causes. */
  private List<String> warnings() throws IOException {
    return all().stream()
        .filter(line -> line.matches("\\S+ \\S+ (WARN|ERROR) .*"))
        .filter(line -> !line.contains(".members.PauseDetector "))
        .toList();
  }

  private static long count(List<String> lines, String text) {
    return lines.stream().filter(line -> line.contains(text)).count();
  }

  private List<String> all() throws IOException {
    List<String> all = new ArrayList<>();
    for (String id : IDS) {
      all.addAll(lines(id));
    }
    return all;
  }

  private List<String> lines(String id) throws IOException {
    Path log = root.resolve(id + ".log");
    return Files.exists(log)
        ? new String(Files.readAllBytes(log), UTF_8).lines().toList()
        : List.of();
  }
}
