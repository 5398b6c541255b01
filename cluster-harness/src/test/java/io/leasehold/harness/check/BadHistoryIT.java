package io.leasehold.harness.check;

import static io.leasehold.harness.TestPrograms.leasehold;
import static io.leasehold.harness.TestPrograms.outputOf;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.harness.process.Program;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** With a small heap, {@code check} rejects a bad file in one line, and exits 2. */
final class BadHistoryIT {

  private static final String HEADER =
      "{\"format\":3,\"seed\":1,\"command\":\"x\",\"nodes\":[\"n1\"]}\n";
  private static final String BEGIN = "-----BEGIN LEASEHOLD HISTORY, %s CHARACTERS-----\n";

  @TempDir Path folder;

  @Test
  void nullIsNoHeader() throws Exception {
    assertThat(rejection(file("null\n"))).contains(":1: invalid history header");
  }

  @Test
  void nullIsNoEvent() throws Exception {
    assertThat(rejection(file(HEADER + "null\n"))).contains(":2: invalid history line");
  }

  @Test
  void stallNeedsItsNode() throws Exception {
    Path file = file(HEADER + "{\"type\":\"fault\",\"kind\":\"stall\",\"begins\":true}\n");

    assertThat(rejection(file)).contains(":2: invalid history line (a stall needs");
  }

  @Test
  void deepNestingIsRejected() throws Exception {
    Path file = file(HEADER + "{\"at\":" + "[".repeat(500_000) + "\n\n");

    assertThat(rejection(file)).contains(":2: invalid history line");
  }

  @ParameterizedTest
  @ValueSource(strings = {"", HEADER, "a log\n"})
  void gigabyteInOneLineIsRejected(String before) throws Exception {
    Path file = file(before);
    try (RandomAccessFile sparse = new RandomAccessFile(file.toFile(), "rw")) {
      sparse.setLength(1L << 30);
    }

    assertThat(rejection(file))
        .contains("line " + (before.lines().count() + 1) + " is longer than the limit of 1048576");
  }

  @Test
  void gzippedGigabyteInOneLineIsRejected() throws Exception {
    assertThat(rejection(gzippedGigabyte("x"))).contains("line 2 is longer than the limit");
  }

  @Test
  void eventsThatWouldExhaustTheHeapAreRejected() throws Exception {
    String fault =
        "{\"type\":\"fault\",\"kind\":\"kill\",\"means\":\"%s\"}\n".formatted("x".repeat(10_000));

    assertThat(rejection(gzippedGigabyte(fault)))
        .contains("the events exceed the limit of", "-Xmx");
  }

  @Test
  void overlongCompressedHistoryIsRejectedAtItsFirstLine() throws Exception {
    assertThat(rejection(file(BEGIN.formatted(999_999_999))))
        .contains(":1: the compressed history has 999999999 characters, and the limit is");
  }

  @Test
  void logWithTooManyCompressedHistoriesIsRejected() throws Exception {
    String block = BEGIN.formatted(4) + "%s\n-----END LEASEHOLD HISTORY-----\n";
    String log =
        IntStream.rangeClosed(1000, 1100).mapToObj(block::formatted).collect(Collectors.joining());

    assertThat(rejection(file(log))).contains("more than 100 compressed histories");
  }

  private Path file(String text) throws IOException {
    return Files.writeString(folder.resolve("history"), text);
  }

  /** Concatenated gzip streams form one file, so only a megabyte has to be compressed. */
  private Path gzippedGigabyte(String repeated) throws IOException {
    Path file = folder.resolve("history.gz");
    byte[] megabyte = gzip(repeated.repeat((1 << 20) / repeated.length()));
    try (OutputStream out = Files.newOutputStream(file)) {
      out.write(gzip(HEADER));
      for (int i = 0; i < 1024; i++) {
        out.write(megabyte);
      }
    }
    return file;
  }

  private static byte[] gzip(String text) throws IOException {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    try (OutputStream out = new GZIPOutputStream(bytes)) {
      out.write(text.getBytes(UTF_8));
    }
    return bytes.toByteArray();
  }

  private String rejection(Path file) throws IOException {
    Program check = leasehold("check", "--report=" + folder.resolve("report.html"), file);
    String output = outputOf(check.options("-Xmx256m"), CheckCommand.UNREADABLE);
    assertThat(output).hasLineCount(1).contains(file.toString());
    return output;
  }
}
