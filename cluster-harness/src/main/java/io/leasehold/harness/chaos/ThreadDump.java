package io.leasehold.harness.chaos;

import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/** Collects the lines that a JVM prints after SIGQUIT, up to {@link #LENGTH_MAX}. Thread-safe. */
final class ThreadDump {

  static final int LENGTH_MAX = 2_000_000;

  /** The heading that follows the threads and their deadlocks. */
  private static final String END = "Heap";

  private final StringBuilder text = new StringBuilder();
  private final CountDownLatch ended = new CountDownLatch(1);
  private boolean complete;

  synchronized void add(String line) {
    if (ended.getCount() == 0) {
      return;
    }
    complete = line.equals(END);
    if (complete || text.length() + line.length() >= LENGTH_MAX) {
      ended.countDown();
    } else {
      text.append(line).append('\n');
    }
  }

  /** Returns the lines that arrive within the limit, and marks a partial dump. May be empty. */
  String await(Duration limit) {
    try {
      var _ = ended.await(limit.toMillis(), TimeUnit.MILLISECONDS);
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
    synchronized (this) {
      return complete || text.isEmpty() ? text.toString() : text + "(truncated)\n";
    }
  }
}
