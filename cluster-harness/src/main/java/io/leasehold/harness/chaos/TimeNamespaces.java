package io.leasehold.harness.chaos;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/**
 * Uses time namespaces to give every node process a different monotonic clock origin, which exposes
 * code that compares the clocks of two nodes. Without time namespaces, all nodes share one clock.
 * Immutable.
 */
final class TimeNamespaces {

  private static final long NANOS = 1_000_000_000L;

  /** The commands to try: one for root, and one for other users, who need a user namespace. */
  private static final List<List<String>> LAUNCHERS =
      List.of(List.of("unshare", "-T"), List.of("unshare", "--user", "--map-root-user", "-T"));

  private final List<String> launcher;
  private final String means;

  private TimeNamespaces(List<String> launcher, String means) {
    this.launcher = List.copyOf(launcher);
    this.means = means;
  }

  static TimeNamespaces probe() {
    String why = "";
    for (List<String> launcher : LAUNCHERS) {
      try {
        Shell.run(command(launcher, "1000", "--fork", "true"));
        return new TimeNamespaces(
            launcher, "time namespaces: a different clock origin on every node start");
      } catch (IOException e) {
        why = String.valueOf(e.getMessage());
      }
    }
    return new TimeNamespaces(List.of(), "all nodes share one clock: " + why);
  }

  private static List<String> command(List<String> launcher, String ahead, String... more) {
    List<String> command = new ArrayList<>(launcher);
    command.addAll(List.of("--monotonic", ahead, "--boottime", ahead));
    command.addAll(List.of(more));
    return command;
  }

  String means() {
    return means;
  }

  /** The offset of a process' clock from the harness' clock. */
  long aheadNanos(int place, int run) {
    return launcher.isEmpty() ? 0 : aheadSeconds(place, run) * NANOS;
  }

  /** The command prefix that starts a process in its time namespace. */
  List<String> prefix(int place, int run) {
    String ahead = String.valueOf(aheadSeconds(place, run));
    return launcher.isEmpty() ? List.of() : command(launcher, ahead, "--fork", "--kill-child");
  }

  private static long aheadSeconds(int place, int run) {
    return (place * 37L + run * 5L) * 10_000;
  }
}
