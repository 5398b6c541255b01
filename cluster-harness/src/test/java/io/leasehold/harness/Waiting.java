package io.leasehold.harness;

import static org.awaitility.Awaitility.await;

import java.time.Duration;
import org.awaitility.core.ThrowingRunnable;

/** The wait of tests for a state of real processes. */
public final class Waiting {

  private Waiting() {}

  /** Repeats an assertion until it passes. The limit guards only against a hang. */
  public static void eventually(ThrowingRunnable assertion) {
    await().atMost(Duration.ofMinutes(1)).untilAsserted(assertion);
  }
}
