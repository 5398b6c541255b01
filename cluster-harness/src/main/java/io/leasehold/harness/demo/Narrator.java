package io.leasehold.harness.demo;

import java.time.Duration;

/** Reports the progress of a demo or drill. */
public interface Narrator {

  /** Reports the start of a scene. */
  void scene(String id, String title);

  /** Reports an event. */
  void say(String text);

  /** Prints text that must stay on one line, such as a command to copy. */
  default void verbatim(String text) {
    say(text);
  }

  /** Reports the result of a check; {@code held} is true if it passed. */
  void promise(boolean held, String text, String detail);

  /** Reports the numbers of passed and failed checks, and the total time. */
  void end(int held, int broken, Duration total);
}
