package io.leasehold.singleton;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.leasehold.testing.DocumentedJava;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the manual's unit tests as printed, and the paused holder's without each of its fences. */
final class GuideExampleTest {

  private static final String PROGRAM =
      """
      ```java
      import static org.assertj.core.api.Assertions.assertThat;
      import io.leasehold.*;
      import io.leasehold.fencing.*;
      import io.leasehold.memory.*;
      import io.leasehold.singleton.*;
      import io.leasehold.time.*;
      import java.time.*;
      import java.util.*;
      import java.util.concurrent.*;

      public class Example implements Runnable {
        public void run() {
          EXAMPLE
        }
      }
      ```
      """;

  @TempDir Path directory;

  @Test
  void fencedExamplePasses() throws Exception {
    run(example());
  }

  @Test
  void scheduleExamplePasses() throws Exception {
    run(example("A schedule"));
  }

  @Test
  void unfencedReadRepeatsAnInvoice() throws IOException {
    assertRepeatsAnInvoice(example().replace("gate.admit(context.fencingToken(), () -> {});", ""));
  }

  @Test
  void unfencedWriteRepeatsAnInvoice() throws IOException {
    String write = "invoices.add(number)";
    assertRepeatsAnInvoice(
        example().replace("gate.admit(context.fencingToken(), () -> " + write + ")", write));
  }

  private void assertRepeatsAnInvoice(String example) {
    assertThatThrownBy(() -> run(example))
        .isInstanceOf(AssertionError.class)
        .hasMessageContaining("[1, 1]");
  }

  private static String example() throws IOException {
    return example("A paused holder");
  }

  private static String example(String heading) throws IOException {
    String guide = Files.readString(Path.of("..", "docs", "unit-tests.md"));
    int start = guide.indexOf("```java", guide.indexOf("## " + heading)) + "```java".length();
    return guide.substring(start, guide.indexOf("```", start));
  }

  private void run(String example) throws Exception {
    Path page =
        Files.writeString(directory.resolve("page.md"), PROGRAM.replace("EXAMPLE", example));
    DocumentedJava.assertCompiles(List.of(page), "", directory);
    try (URLClassLoader loader =
        new URLClassLoader(new URL[] {directory.toUri().toURL()}, getClass().getClassLoader())) {
      loader.loadClass("Example").asSubclass(Runnable.class).getConstructor().newInstance().run();
    }
  }
}
