package io.leasehold.testing;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.FileOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.io.RandomAccessFile;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import org.junit.platform.engine.TestExecutionResult;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestIdentifier;
import org.junit.platform.launcher.TestPlan;

/**
 * Sends the tests' standard output and error to a file in {@code target/test-output}, and prints
 * the part that was written during a failed test. Setting {@code log.level} prints everything
 * instead.
 */
public final class OutputOnFailure implements TestExecutionListener {

  static final int PRINTED_BYTES_MAX = 256 << 10;

  private final Path directory;
  private final boolean enabled;
  private final Map<String, Long> starts = new ConcurrentHashMap<>();
  private @Nullable Capture capture;

  private record Capture(Path file, PrintStream console) {}

  public OutputOnFailure() {
    this(Path.of("target", "test-output"), System.getProperty("log.level") == null);
  }

  OutputOnFailure(Path directory, boolean enabled) {
    this.directory = directory;
    this.enabled = enabled;
  }

  /**
   * The streams stay redirected, because log handlers keep them and a JVM can run several plans.
   */
  @Override
  public void testPlanExecutionStarted(TestPlan plan) {
    if (!enabled || capture != null) {
      return;
    }
    try {
      Path file = Files.createTempFile(Files.createDirectories(directory), "jvm-", ".log");
      capture = new Capture(file, System.out);
      PrintStream stream = new PrintStream(new FileOutputStream(file.toFile()), true, UTF_8);
      System.setOut(stream);
      System.setErr(stream);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  public void executionStarted(TestIdentifier test) {
    if (capture != null) {
      starts.put(test.getUniqueId(), capture.file().toFile().length());
    }
  }

  @Override
  public void executionFinished(TestIdentifier test, TestExecutionResult result) {
    Long start = starts.remove(test.getUniqueId());
    if (capture == null
        || start == null
        || result.getStatus() != TestExecutionResult.Status.FAILED) {
      return;
    }
    try (RandomAccessFile file = new RandomAccessFile(capture.file().toFile(), "r")) {
      long end = file.length();
      byte[] tail = new byte[(int) Math.min(end - start, PRINTED_BYTES_MAX)];
      file.seek(end - tail.length);
      file.readFully(tail);
      capture
          .console()
          .printf(
              "Output during %s (all of it is in %s):%n%s",
              test.getDisplayName(), capture.file().toAbsolutePath(), new String(tail, UTF_8));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
