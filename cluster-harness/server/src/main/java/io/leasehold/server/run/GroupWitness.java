package io.leasehold.server.run;

import java.io.IOException;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/**
 * A shell in this process group that records the signals it receives. A signal does not show
 * whether it was sent to one process or to the whole group. If the witness received it too, so did
 * the job, and forwarding would deliver it twice. Not thread-safe.
 */
final class GroupWitness implements AutoCloseable {

  /** Answers each line with a dot, after the traps of all earlier signals have run. */
  private static final String SCRIPT =
      """
      for s; do trap "printf '%s,' $s; interrupted=1" $s; done
      while :; do
        interrupted=
        if read -r line; then printf .; elif [ -z "$interrupted" ]; then exit; fi
      done
      """;

  private static final long TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(2);
  private static final long POLL_NANOS = TimeUnit.MICROSECONDS.toNanos(200);

  private final List<Signal> signals;
  private @Nullable Process shell;

  /** Returns once the witness is recording. If it fails, it reports no signals. */
  GroupWitness(List<Signal> signals) {
    this.signals = signals;
    List<String> numbers = signals.stream().map(s -> Integer.toString(s.number())).toList();
    try {
      shell =
          Tools.startScript(List.of(), SCRIPT, Tools.concat(List.of("leasehold-witness"), numbers));
    } catch (IOException _) {
      // Continue without a witness. The Watchdog reports a missing shell.
      shell = null;
    }
    drain();
  }

  /** Returns the signals that were sent to the group since the last call. */
  Set<Signal> drain() {
    Set<Signal> received = new LinkedHashSet<>();
    for (String number : request().split(",", -1)) {
      signals.stream().filter(s -> number.equals("" + s.number())).forEach(received::add);
    }
    return received;
  }

  private String request() {
    StringBuilder response = new StringBuilder();
    if (shell == null) {
      return "";
    }
    try {
      shell.getOutputStream().write('\n');
      shell.getOutputStream().flush();
      // Polls, because a read from a stopped witness would block the job's supervision.
      long startNanos = System.nanoTime();
      while (shell.isAlive() && System.nanoTime() - startNanos < TIMEOUT_NANOS) {
        LockSupport.parkNanos(POLL_NANOS);
        while (shell.getInputStream().available() > 0) {
          response.append((char) shell.getInputStream().read());
        }
        if (response.indexOf(".") >= 0) {
          return response.toString().replace(".", "");
        }
      }
    } catch (IOException _) {
      // The witness was killed.
    }
    close();
    return "";
  }

  @Override
  public void close() {
    if (shell != null) {
      shell.destroyForcibly();
      shell = null;
    }
  }
}
