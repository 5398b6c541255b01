package io.leasehold.server.cli;

import io.leasehold.internal.text.DurationFormat;
import io.leasehold.time.ExecutorTimer;
import io.leasehold.time.Timer;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.function.Function;
import picocli.CommandLine.Model.CommandSpec;

/**
 * Reports on stderr that a long request is still running. A terminal gets one line that is updated
 * and finally erased; a log gets a line every five seconds. Thread-safe.
 */
final class Progress implements AutoCloseable {
  private static final Duration TERMINAL_PERIOD = Duration.ofSeconds(1);
  private static final Duration LOG_PERIOD = Duration.ofSeconds(5);
  private static final String ERASE_LINE = "\r\u001b[K";

  private final PrintWriter err;
  private final boolean terminal;
  private final Timer timer;
  private final String activity;
  private volatile String transferred = "";
  private Duration elapsed = Duration.ZERO;
  private boolean closed;

  Progress(PrintWriter err, boolean terminal, Timer timer, String activity) {
    this.err = err;
    this.terminal = terminal;
    this.timer = timer;
    this.activity = activity;
    scheduleReport();
  }

  /** Runs a request, and reports its progress until it returns. */
  static <T> T during(CommandSpec command, String activity, Function<Progress, T> request) {
    try (ExecutorTimer timer = new ExecutorTimer("leasehold-progress");
        Progress progress =
            new Progress(command.commandLine().getErr(), isStderrTerminal(), timer, activity)) {
      return request.apply(progress);
    }
  }

  /** Reads {@code /proc}, because {@link System#console} describes only stdin and stdout. */
  private static boolean isStderrTerminal() {
    try {
      String target = Files.readSymbolicLink(Path.of("/proc/self/fd/2")).toString();
      return target.matches("/dev/(pts/|tty)\\d*") && !"dumb".equals(System.getenv("TERM"));
    } catch (IOException _) {
      return false;
    }
  }

  void transferred(long bytes, long total) {
    transferred = ": " + ByteSize.of(bytes) + " of " + ByteSize.of(total);
  }

  private void scheduleReport() {
    Duration period = terminal ? TERMINAL_PERIOD : LOG_PERIOD;
    var _ = timer.schedule(period, () -> report(period));
  }

  private synchronized void report(Duration period) {
    if (closed) {
      return;
    }
    elapsed = elapsed.plus(period);
    String line = activity + transferred + " (" + DurationFormat.rounded(elapsed) + ")";
    err.print(terminal ? ERASE_LINE + line : line + "\n");
    err.flush();
    scheduleReport();
  }

  @Override
  public synchronized void close() {
    closed = true;
    if (terminal && !elapsed.isZero()) {
      err.print(ERASE_LINE);
      err.flush();
    }
  }
}
