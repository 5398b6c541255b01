package io.leasehold.raft.runtime;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** Runs a scenario that damages or inspects a whole JVM in a process of its own. */
final class ChildJvm {

  private ChildJvm() {}

  /** Needs a no-argument constructor. */
  interface Scenario {
    void run(Path root) throws Exception;
  }

  /** Asserts that the scenario passes and that its JVM then ends by itself; returns the output. */
  static List<String> run(Class<? extends Scenario> scenario, Path root, String... flags)
      throws IOException, InterruptedException {
    List<String> command = new ArrayList<>();
    command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    command.addAll(List.of("-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC"));
    command.addAll(List.of(flags));
    command.addAll(List.of("-cp", System.getProperty("java.class.path")));
    command.addAll(List.of(ChildJvm.class.getName(), scenario.getName(), root.toString()));
    Path log = root.resolve("output.log");
    Process child =
        new ProcessBuilder(command).redirectErrorStream(true).redirectOutput(log.toFile()).start();
    try {
      boolean ended = child.waitFor(2, TimeUnit.MINUTES);
      String output = new String(Files.readAllBytes(log), UTF_8);
      assertThat(ended).as("the JVM has ended:%n%s", output).isTrue();
      assertThat(child.exitValue()).as("exit code after:%n%s", output).isZero();
      return output.lines().toList();
    } finally {
      child.destroyForcibly().waitFor();
    }
  }

  public static void main(String[] args) {
    try {
      Class.forName(args[0])
          .asSubclass(Scenario.class)
          .getDeclaredConstructor()
          .newInstance()
          .run(Path.of(args[1]));
      Nodes.await("no thread keeps the JVM alive")
          .atMost(Duration.ofSeconds(15))
          .untilAsserted(
              () ->
                  assertThat(Thread.getAllStackTraces().keySet())
                      .filteredOn(thread -> !thread.isDaemon())
                      .containsExactly(Thread.currentThread()));
    } catch (Throwable e) {
      e.printStackTrace();
      Runtime.getRuntime().halt(1);
    }
  }
}
