package io.leasehold.raft;

import static java.util.concurrent.TimeUnit.MINUTES;
import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.store.ChildJvm;
import io.leasehold.testing.DocumentedJava;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Follows the README's steps, with the code that a reader would copy. */
@NullMarked
final class ReadmeIT {

  private static final Path README = Path.of("../README.md");
  private static final String JAVA_BLOCK = "(?s)```java\n(.*?)```";

  @Test
  void firstProgramPrintsOneLineWithAGreaterTokenEachTime(@TempDir Path directory)
      throws Exception {
    String program = find(JAVA_BLOCK, Files.readString(README)).get(0);
    Files.writeString(directory.resolve("Invoices.java"), program);

    long first = runAndReadToken(directory);
    long second = runAndReadToken(directory);

    assertThat(second).isGreaterThan(first);
  }

  /** Does not run the result, because its ports are fixed. */
  @Test
  void clusterJobAndGroupCompileWithTheListedImports(@TempDir Path directory) throws IOException {
    String readme = Files.readString(README);
    List<String> blocks = find(JAVA_BLOCK, readme);
    String imports =
        find("`(io\\.leasehold\\.[\\w.]+)`", readme).stream()
            .map(type -> "import " + type + ";\n")
            .collect(joining());
    String upToBody = find("(?s)(.*void main.*?\\{)", blocks.get(0)).get(0);
    String program = imports + upToBody + String.join("", blocks.subList(1, blocks.size())) + "}}";
    Path page = Files.writeString(directory.resolve("edited.md"), "```java\n" + program + "```");

    assertThat(program).contains("Singleton.builder", "JobGroup.builder");
    assertThat(DocumentedJava.assertCompiles(List.of(page), "", directory)).isOne();
  }

  private static long runAndReadToken(Path directory) throws Exception {
    Path log = Files.createTempFile(directory, "output", ".log");
    String flags =
        find("(?m)^java (.*) -cp .* Invoices.java$", Files.readString(README)).getFirst();
    String withoutLogging =
        Stream.of(System.getProperty("java.class.path").split(File.pathSeparator))
            .filter(entry -> !entry.matches(".*(logback-|slf4j-jdk-platform-logging-)[^/]*"))
            .collect(joining(File.pathSeparator));
    Process process =
        new ChildJvm(directory)
            .options(flags.replace("\"", "").split(" "))
            .options("-cp", withoutLogging)
            .start(log, "Invoices.java");
    try {
      boolean exited = process.waitFor(3, MINUTES);
      String output = Files.readString(log);
      assertThat(exited && process.exitValue() == 0).as("exits with 0: %s", output).isTrue();
      assertThat(output).matches("Sent invoices with token \\d+\\R");
      return Long.parseLong(output.replaceAll("\\D", ""));
    } finally {
      process.destroyForcibly().waitFor();
    }
  }

  private static List<String> find(String regex, String text) {
    return Pattern.compile(regex).matcher(text).results().map(match -> match.group(1)).toList();
  }
}
