package com.example.support;

import static org.awaitility.Awaitility.await;

import java.util.concurrent.Callable;
import org.awaitility.core.ThrowingRunnable;

/** Waits for at most {@link JavaProcess#TIMEOUT}. */
public final class Waits {

  private Waits() {}

  public static void awaitUntil(Callable<Boolean> condition) {
    await().atMost(JavaProcess.TIMEOUT).until(condition);
  }

  public static void awaitAsserted(ThrowingRunnable assertion) {
    await().atMost(JavaProcess.TIMEOUT).untilAsserted(assertion);
  }
}
