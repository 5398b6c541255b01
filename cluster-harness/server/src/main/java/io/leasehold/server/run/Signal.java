package io.leasehold.server.run;

import java.util.Set;

/** A signal's name without {@code SIG}, and its number on this system. */
record Signal(String name, int number) {

  static final Signal QUIT = new Signal("QUIT", 3);
  static final Signal TERM = new Signal("TERM", 15);

  /** Whether the signal asks for the job to end. */
  boolean requestsShutdown() {
    return Set.of("HUP", "INT", "TERM").contains(name);
  }

  /** Whether the default action suspends a process. */
  boolean suspends() {
    return Set.of("TSTP", "TTIN", "TTOU").contains(name);
  }

  /** Whether the default action ends a process. */
  boolean isFatal() {
    return !suspends() && !Set.of("CONT", "URG", "WINCH").contains(name);
  }

  /** Returns the exit code that a shell reports for a process that this signal ended. */
  int exitCode() {
    return 128 + number;
  }
}
