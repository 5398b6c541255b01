package io.leasehold;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Pattern;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Compiles and runs the examples of docs/locks.md exactly as they are printed. */
final class GuideProgramsTest {

  /** Wraps a code fragment in a program with the imports and provider that the page assumes. */
  private static final String AROUND_FRAGMENT =
      """
      import io.leasehold.*;
      import io.leasehold.lock.*;
      import java.time.Duration;
      import java.util.List;
      import java.util.concurrent.*;

      public class Fragment {
        public static void main(String[] args) throws Exception {
          try (LeaseProvider leases = io.leasehold.memory.InMemoryLeases.create()) {
            EXAMPLE
          }
        }
      }
      """;

  @ParameterizedTest
  @ValueSource(
      strings = {"Semaphores", "Read-write leases", "Several leases at once", "Asynchronous code"})
  @Timeout(60)
  void firstExampleRunsAsPasted(String heading, @TempDir Path directory) throws Exception {
    String example = firstExample(heading);
    String program =
        example.startsWith("import") ? example : AROUND_FRAGMENT.replace("EXAMPLE", example);
    String name = firstGroup("public class (\\w+)", program);
    Path source = Files.writeString(directory.resolve(name + ".java"), program);
    String api =
        Path.of(Lease.class.getProtectionDomain().getCodeSource().getLocation().toURI()).toString();

    assertThat(
            ToolProvider.getSystemJavaCompiler()
                .run(null, null, null, "-cp", api, source.toString()))
        .isZero();
    try (URLClassLoader loader =
        new URLClassLoader(new URL[] {directory.toUri().toURL()}, Lease.class.getClassLoader())) {
      loader.loadClass(name).getMethod("main", String[].class).invoke(null, (Object) new String[0]);
    }
  }

  private static String firstExample(String heading) throws IOException {
    return firstGroup(
        "(?m)^#+ " + heading + "\n.*?```java\n(.*?)```",
        Files.readString(Path.of("..", "docs", "locks.md")));
  }

  private static String firstGroup(String regex, String text) {
    return Pattern.compile(regex, Pattern.DOTALL)
        .matcher(text)
        .results()
        .findFirst()
        .orElseThrow()
        .group(1);
  }
}
