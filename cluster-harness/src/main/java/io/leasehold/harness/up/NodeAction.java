package io.leasehold.harness.up;

import java.util.Arrays;
import java.util.Locale;
import java.util.Optional;

/** An action that the page can apply to a node. */
enum NodeAction {
  KILL("was killed"),
  START("was started"),
  PAUSE("was paused"),
  RESUME("was resumed"),
  CUT("was partitioned from the other nodes"),
  HEAL("was reconnected");

  private final String done;

  NodeAction(String done) {
    this.done = done;
  }

  static Optional<NodeAction> of(String word) {
    return Arrays.stream(values()).filter(action -> action.word().equals(word)).findFirst();
  }

  /** Returns the action's name in request paths. */
  String word() {
    return name().toLowerCase(Locale.ROOT);
  }

  /** Returns the text that reports the completed action, such as "was killed". */
  String done() {
    return done;
  }
}
