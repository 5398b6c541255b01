package io.leasehold.harness.process;

import static io.leasehold.harness.TestPrograms.testClass;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests this system's {@link ProcessControl} on a JVM that echoes its stdin. */
final class ProcessControlIT {

  private static final Duration LIMIT = Duration.ofMinutes(1);
  private static final Duration SILENCE = Duration.ofMillis(300);

  private final ProcessControl control = ProcessControl.create();
  @TempDir Path folder;
  private Process jvm;

  @BeforeEach
  void start() throws IOException {
    Program echo = testClass(Echo.class, folder.resolve("hook"));
    jvm = echo.options(NodePlan.SMALL_JVM, control.jvmOptions()).builder().start();
  }

  @AfterEach
  void kill() {
    assertThat(jvm.destroyForcibly().onExit()).succeedsWithin(LIMIT);
  }

  /** The first pause immediately follows the start. */
  @Test
  void pausedJvmRespondsOnlyAfterItIsResumed() {
    for (String word : List.of("one", "two", "three")) {
      Runnable resumption = control.pause(jvm);

      // SIGSTOP does not take effect immediately, so some requests may still get a response.
      CompletableFuture<String> response =
          await("a request without a response")
              .atMost(LIMIT)
              .until(() -> send(word), ProcessControlIT::staysPending);
      resumption.run();
      assertThat(response).succeedsWithin(LIMIT).isEqualTo(word);
    }
  }

  @Test
  void jvmCanBePausedImmediatelyAfterItIsResumed() throws IOException {
    for (int i = 0; i < 10; i++) {
      control.pause(jvm).run();
    }

    assertThat(send("word")).succeedsWithin(LIMIT).isEqualTo("word");
  }

  @Test
  void terminationRunsShutdownHooks() throws IOException {
    assertThat(send("ready")).succeedsWithin(LIMIT).isEqualTo("ready");

    control.terminate(jvm);

    assertThat(jvm.onExit()).succeedsWithin(LIMIT);
    assertThat(folder.resolve("hook")).exists();
  }

  private static boolean staysPending(CompletableFuture<String> response) {
    return response
        .thenApply(_ -> false)
        .completeOnTimeout(true, SILENCE.toMillis(), TimeUnit.MILLISECONDS)
        .join();
  }

  private CompletableFuture<String> send(String line) throws IOException {
    jvm.getOutputStream().write((line + "\n").getBytes(UTF_8));
    jvm.getOutputStream().flush();
    return CompletableFuture.supplyAsync(
        () -> jvm.inputReader(UTF_8).lines().findFirst().orElse("end of output"));
  }

  /** Echoes its stdin until the end. Its shutdown hook creates the file that its argument names. */
  static final class Echo {

    private Echo() {}

    public static void main(String[] args) {
      Runtime.getRuntime().addShutdownHook(new Thread(() -> create(Path.of(args[0]))));
      new BufferedReader(new InputStreamReader(System.in, UTF_8))
          .lines()
          .forEach(System.out::println);
    }

    private static void create(Path file) {
      try {
        Files.createFile(file);
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
  }
}
