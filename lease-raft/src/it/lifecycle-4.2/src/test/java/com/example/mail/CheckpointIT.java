package com.example.mail;

import static com.example.support.Waits.awaitAsserted;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.abort;

import com.example.support.FreePorts;
import com.example.support.JavaProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Restarts the application with SIGTERM, beside a real Redis. */
final class CheckpointIT {

  @TempDir Path directory;

  @Test
  void restartFindsEveryCheckpointAndAnUnlockedJob() throws Exception {
    int redisPort = FreePorts.next();
    int raftPort = FreePorts.next();
    Path log = directory.resolve("redis.log");
    Process redis = startRedis(redisPort, log);
    try {
      awaitAsserted(() -> assertThat(Files.readString(log)).contains("Ready to accept"));

      try (JavaProcess first = start("-Dspring.aot.enabled=true", raftPort, redisPort)) {
        assertThat(awaitTasks(first)).allMatch(line -> line.endsWith("from start"));
        first.terminate();
        assertThat(first.output())
            .contains("AOT-processed", "Starting as a member")
            .doesNotContain("Exception", "BeanPostProcessorChecker");
      }
      try (JavaProcess second =
          start("-Dspring.main.lazy-initialization=true", raftPort, redisPort)) {
        assertThat(awaitTasks(second)).allMatch(line -> line.contains("from checkpoint-"));
      }
    } finally {
      redis.destroyForcibly().waitFor();
    }
  }

  /**
   * Waits until the export job, the singleton and the six partitions run. The job tries its lock
   * only once, so it runs only if the lock was free at the start.
   */
  private static List<String> awaitTasks(JavaProcess application) {
    application.awaitOutput("Running export", "Started MailApplication");
    awaitAsserted(() -> assertThat(tasks(application)).as("%s", application).hasSize(7));
    return tasks(application);
  }

  private static List<String> tasks(JavaProcess application) {
    return application.output().lines().filter(line -> line.matches("Running .* from .*")).toList();
  }

  private JavaProcess start(String option, int raftPort, int redisPort) throws IOException {
    return JavaProcess.start(
        directory,
        option,
        "-jar",
        System.getProperty("application.jar"),
        "--leasehold.id=app-0",
        "--leasehold.members=app-0=127.0.0.1:" + raftPort,
        "--leasehold.client-port=" + FreePorts.next(),
        "--leasehold.request-timeout=1m",
        "--spring.data.redis.host=127.0.0.1",
        "--spring.data.redis.port=" + redisPort);
  }

  private Process startRedis(int port, Path log) {
    try {
      return new ProcessBuilder(
              "redis-server", "--bind", "127.0.0.1", "--port", "" + port, "--save", "")
          .directory(directory.toFile())
          .redirectErrorStream(true)
          .redirectOutput(log.toFile())
          .start();
    } catch (IOException missing) {
      return abort("redis-server is not on the PATH: " + missing.getMessage());
    }
  }
}
