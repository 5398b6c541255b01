package io.leasehold.harness.chaos;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;

/**
 * The history file of one process, and the calibration of its clock. Confined to the run's thread.
 */
final class NodeRecording {

  private static final Duration RESPONSE_LIMIT = Duration.ofSeconds(30);
  private static final int READINGS = 5;

  private final NodeLaunch node;
  private final Worker worker;
  private final Path file;
  private final long startedAt;
  private NodeClock clock;

  /**
   * @param startedAt the harness' time before the process was started
   */
  NodeRecording(NodeLaunch node, int run, Worker worker, Path file, long startedAt) {
    this.node = node;
    this.worker = worker;
    this.file = file;
    this.startedAt = startedAt;
    this.clock = NodeClock.ahead(node.env().time().aheadNanos(node.place(), run));
  }

  /** Compares the process' clock with the harness'. Each call narrows the error. */
  void calibrate() throws IOException {
    RunLog log = node.env().log();
    for (int i = 0; i < READINGS; i++) {
      long before = log.now();
      long nodeNanos;
      try {
        nodeNanos = Long.parseLong(worker.ask("clock", RESPONSE_LIMIT));
      } catch (IOException e) {
        if (worker.isAlive()) {
          throw e;
        }
        // The process exited, for example on a full disk. The next poll records the exit.
        return;
      }
      observe(before, nodeNanos, log.now());
    }
  }

  private void observe(long before, long nodeNanos, long after) throws IOException {
    if (node.rate() == 1) {
      long harnessNanos = clock.toHarnessTime(nodeNanos);
      if (harnessNanos < before || harnessNanos > after) {
        throw new IOException(
            "the clock of %s differs from its expected value by %s ns"
                .formatted(
                    node.id(),
                    harnessNanos < before ? harnessNanos - before : harnessNanos - after));
      }
      return;
    }
    if (isUncalibrated()) {
      clock = new NodeClock(node.rate(), nodeNanos, before);
    }
    clock.observe(before, nodeNanos, after);
    if (!clock.isConsistent()) {
      throw new IOException("the clock of " + node.id() + " does not run at " + node.rate());
    }
  }

  private boolean isUncalibrated() {
    return node.rate() != 1 && clock.errorNanos() == 0;
  }

  /**
   * Returns the history file and its clock. A drifting clock that was never calibrated is estimated
   * from the process' first message.
   */
  HistoryMerge.Part part() {
    if (isUncalibrated()) {
      worker
          .hello()
          .ifPresent(hello -> {
            clock = new NodeClock(node.rate(), hello.nodeNanos(), startedAt);
            clock.observe(startedAt, hello.nodeNanos(), hello.receivedAt());
          });
    }
    return new HistoryMerge.Part(file, clock);
  }
}
