package io.leasehold.raft;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.spi.ToolProvider;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Compiles the examples of the README and the guide, and checks the documented versions. */
final class ReadmeTest {

  @TempDir Path directory;

  @Test
  void readmeProgramCompilesAsPasted() throws IOException {
    assertCompiles("Invoices", example("README.md", "import "));
  }

  @Test
  void guideProgramCompilesAsPasted() throws IOException {
    assertCompiles("Poller", example("docs/guide.md", "import "));
  }

  @Test
  void guideLeaseExampleCompiles() throws IOException {
    assertCompiles(
        "Example",
        """
        import io.leasehold.*;
        import java.time.Duration;
        class Example {
          interface Work { boolean remains(); void doNext(long token); }
          void run(LeaseProvider leases, Work work) { %s }
        }
        """
            .formatted(example("docs/guide.md", "Lease invoices")));
  }

  @Test
  void securityExamplesCompile() throws IOException {
    List<String> blocks =
        Pattern.compile("(?s)```java\n(.*?)```")
            .matcher(read("docs/security.md"))
            .results()
            .map(block -> "{ " + block.group(1) + " }")
            .toList();

    assertThat(blocks).isNotEmpty();
    assertCompiles(
        "Example",
        """
        import io.leasehold.raft.*;
        import io.leasehold.store.*;
        import java.nio.file.Path;
        import java.util.*;
        class Example { void run(List<Member> members) { %s } }
        """
            .formatted(String.join("\n", blocks)));
  }

  @Test
  void namesTheVersionThatIsInstalled() throws IOException {
    assertThat(between(read("README.md"), "<version>", "</version>"))
        .isEqualTo(between(read("pom.xml"), "<version>", "</version>"));
  }

  @Test
  void namesTheVersionOfRocksDbThatIsUsed() throws IOException {
    String used = between(read("pom.xml"), "<rocksdb.version>", "</rocksdb");

    assertThat(read("docs/embedding.md"))
        .contains("<artifactId>rocksdbjni</artifactId>\n  <version>%s</version>\n".formatted(used));
  }

  private void assertCompiles(String name, String source) throws IOException {
    Path file = Files.writeString(directory.resolve(name + ".java"), source);
    String classPath = System.getProperty("java.class.path");
    StringWriter output = new StringWriter();
    PrintWriter writer = new PrintWriter(output, true);

    int status =
        ToolProvider.findFirst("javac")
            .orElseThrow()
            .run(writer, writer, "-proc:none", "-implicit:none", "-cp", classPath, file.toString());

    assertThat(status).as("%s", output).isZero();
  }

  private static String example(String page, String start) throws IOException {
    return start + between(read(page), "```java\n" + start, "```");
  }

  private static String read(String file) throws IOException {
    return Files.readString(Path.of("..", file));
  }

  private static String between(String text, String begin, String end) {
    assertThat(text).contains(begin);
    int from = text.indexOf(begin) + begin.length();
    return text.substring(from, text.indexOf(end, from));
  }
}
