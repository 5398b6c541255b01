package io.leasehold.server.node;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.LoggingEvent;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

@EnabledOnOs(OS.LINUX)
final class JournalTest {

  @TempDir Path output;

  @Test
  void everyLineOfAMessageAndItsStackTraceHasThePriority() throws IOException {
    Journal journal = Journal.of(stream(0, 0), output);

    assertThat(log(journal, Level.ERROR))
        .hasSizeGreaterThan(3)
        .allMatch(line -> line.startsWith("<3>"));
    assertThat(log(journal, Level.WARN)).contains("<4>second").doesNotContain("<4>");
    assertThat(log(journal, Level.INFO)).contains("<6>second");
    assertThat(journal.warning("a\nb")).isEqualTo("<4>a\n<4>b");
    assertThat(journal.error("a\rb\n")).isEqualTo("<3>a\rb\n");
  }

  @Test
  void otherOutputIsUnchanged() throws IOException {
    for (Journal journal :
        List.of(
            Journal.of(null, output),
            Journal.of(stream(1, 0), output),
            Journal.of(stream(0, 1), output),
            Journal.of(stream(0, 0), output.resolve("missing")))) {
      assertThat(log(journal, Level.WARN))
          .contains("second")
          .noneMatch(line -> line.startsWith("<"));
    }
  }

  private String stream(int deviceOffset, int inodeOffset) throws IOException {
    long device = (long) Files.getAttribute(output, "unix:dev");
    long inode = (long) Files.getAttribute(output, "unix:ino");
    return (device + deviceOffset) + ":" + (inode + inodeOffset);
  }

  private static List<String> log(Journal journal, Level level) {
    LoggerContext context = new LoggerContext();
    LoggingEvent event =
        new LoggingEvent(
            "", context.getLogger("test"), level, "first\nsecond", new IOException("cause"), null);
    return new String(NodeLog.consoleEncoder(context, journal).encode(event), UTF_8)
        .lines()
        .toList();
  }
}
