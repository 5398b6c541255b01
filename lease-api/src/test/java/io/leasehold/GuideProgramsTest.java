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

/** Compiles and runs the guide's programs exactly as they are printed. */
final class GuideProgramsTest {

  @ParameterizedTest
  @ValueSource(strings = {"Orders"})
  @Timeout(60)
  void programRunsAsPasted(String name, @TempDir Path directory) throws Exception {
    Path source = Files.writeString(directory.resolve(name + ".java"), program(name));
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

  private static String program(String name) throws IOException {
    return Pattern.compile("```java\n(.*?)```", Pattern.DOTALL)
        .matcher(Files.readString(Path.of("..", "docs", "guide.md")))
        .results()
        .map(block -> block.group(1))
        .filter(code -> code.contains("public class " + name + " "))
        .findFirst()
        .orElseThrow();
  }
}
