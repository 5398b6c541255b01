package io.leasehold.server.run;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.io.IOException;
import java.math.BigDecimal;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * A shell process that kills the job if this JVM dies, or is paused past a deadline. It reads the
 * time left and the job's processes from a pipe, which the kernel closes when the JVM exits. It has
 * its own session, so SIGKILL and SIGSTOP to the process group miss it.
 *
 * <p>A separate thread extends the deadline, because a scan of a large job can take longer than the
 * lease's TTL. One other thread calls all methods.
 *
 * <p>The kill is late by the time that the shell needs to read the list of processes. That list
 * comes from a scan twice a second. At each renewal, the shell starts three short-lived processes,
 * and it kills the job if it cannot.
 */
final class Watchdog implements AutoCloseable {

  /**
   * The watchdog's script. {@code next} prints the next line, or nothing at the end of input or
   * once the time is up. It does not use {@code timeout}, whose Rust version polls every 100 ms:
   * each line would be read late, and the deadline would move by as much. It fires on exit, because
   * the shell also exits if it cannot fork. Comparing each process' start time guards against
   * reused process ids. The second sweep finds a process that was in the middle of an exec during
   * the first. BusyBox's {@code grep} sees only the first variable of an environment.
   */
  private static final String SCRIPT =
      """
      sweep() {
        for round in 1 2 3 4 5 6 7 8 9 10; do
          marked=$({
            grep -lsF "$1" /proc/[0-9]*/environ /proc/[0-9]*/limits
            busybox strings -f /proc/[0-9]*/environ | grep -F "$1"
          } | cut -d/ -f3)
          [ -n "$marked" ] || return
          kill -9 $marked
        done
      }
      next() {
        sleep "$1" > /dev/null & timer=$!
        { read -r line && echo "$line"; kill -9 $timer; } <&3 &
        wait $timer
        kill -9 $!
        wait
      }
      fire() {
        printf !
        for process in $known; do
          stat=; read -r stat < /proc/${process%:*}/stat
          case $stat in *"${process#*:}"*) kill -9 ${process%:*} ;; esac
        done
        sweep "$marker"; sleep 1; sweep "$marker"
      }
      exec 3<&0
      marker=$1 left=$2 known=
      sleep 0.001 || next() { read -r line && echo "$line"; }
      printf .
      trap fire EXIT
      while :; do
        line=$(next "$left")
        case $line in
          end) trap - EXIT; exit ;;
          '') exit ;;
          */*) left=${line%%/*} known=${line#*/} ;;
          *) left=$line ;;
        esac
      done
      """;

  /** Smaller extensions of the deadline are ignored as measurement noise. */
  private static final long MIN_EXTENSION_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

  private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

  private final Supplier<Duration> timeLeft;
  private final Consumer<String> warnings;
  private volatile boolean closed;
  private @Nullable Process shell;
  private long deadlineNanos;
  private String processes = "";

  /**
   * Returns once the watchdog is immune to signals.
   *
   * @param marker text that only the environment or the limits of the job's processes contain
   * @param timeLeft how long the job may run from now; called on another thread
   */
  Watchdog(String marker, Supplier<Duration> timeLeft, Consumer<String> warnings) {
    this.timeLeft = timeLeft;
    this.warnings = warnings;
    this.deadlineNanos = System.nanoTime() + timeLeft.get().toNanos();
    try {
      List<String> newSession = Tools.prefix("setsid");
      shell = Tools.startScript(newSession, SCRIPT, List.of("leasehold-watchdog", marker, left()));
      if (shell.getInputStream().read() < 0) {
        throw new IOException("the shell exited");
      }
    } catch (IOException e) {
      failed(e);
    }
    Thread.ofPlatform().name("leasehold-run-watchdog").daemon().start(this::extendUntilClosed);
  }

  private void extendUntilClosed() {
    while (!closed) {
      // Reads the clock first, so that a pause in between cannot postpone the deadline.
      extendTo(System.nanoTime() + timeLeft.get().toNanos());
      LockSupport.parkNanos(POLL_NANOS);
    }
  }

  /** Sends a later deadline without the process list, which the shell would read byte by byte. */
  private synchronized void extendTo(long extendedNanos) {
    if (!closed && extendedNanos - deadlineNanos >= MIN_EXTENSION_NANOS) {
      deadlineNanos = extendedNanos;
      update("");
    }
  }

  /** Replaces the list of processes to kill. */
  void watch(Collection<ProcessHandle> job) {
    String previous = processes;
    processes =
        job.stream()
            .map(process -> process.pid() + ":" + ProcFs.startTime(process))
            .collect(Collectors.joining(" "));
    if (!processes.equals(previous)) {
      update("/" + processes);
    }
  }

  /** Whether the deadline passed, so that the watchdog killed the job. */
  synchronized boolean hasFired() {
    try {
      return shell != null && shell.getInputStream().available() > 0;
    } catch (IOException _) {
      return false;
    }
  }

  /** Returns the seconds until the deadline, but at least a millisecond. */
  private String left() {
    long millis = Math.round((deadlineNanos - System.nanoTime()) / 1e6);
    return BigDecimal.valueOf(Math.max(millis, 1), 3).toPlainString();
  }

  private synchronized void update(String suffix) {
    try {
      send(left() + suffix);
    } catch (IOException e) {
      if (!hasFired()) {
        failed(e);
      }
    }
  }

  private void send(String line) throws IOException {
    if (shell != null) {
      shell.getOutputStream().write((line + "\n").getBytes(US_ASCII));
      shell.getOutputStream().flush();
    }
  }

  private void failed(IOException e) {
    shell = null;
    warnings.accept(
        "no watchdog (%s); the command will keep running if this process is killed or paused"
            .formatted(e.getMessage()));
  }

  /** Ends the watchdog without triggering it. */
  @Override
  public synchronized void close() {
    closed = true;
    try {
      send("end");
    } catch (IOException _) {
      // The watchdog has already exited.
    }
  }
}
