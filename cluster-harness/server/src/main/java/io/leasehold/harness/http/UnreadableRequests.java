package io.leasehold.harness.http;

import io.leasehold.time.Timer;
import java.time.Duration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Counts what came to a port and was no request, and logs it once a minute. Confined to the loop.
 */
final class UnreadableRequests {

  private static final Logger LOG = LoggerFactory.getLogger(UnreadableRequests.class);
  private static final Duration QUIET = Duration.ofMinutes(1);

  private final Timer timer;
  private long count;
  private boolean isQuiet;

  UnreadableRequests(Timer timer) {
    this.timer = timer;
  }

  void refused(String from) {
    count++;
    if (!isQuiet) {
      isQuiet = true;
      var unused = timer.schedule(QUIET, () -> isQuiet = false);
      LOG.warn(
          "malformed HTTP request from {}; check that client. Further ones are counted"
              + " but not logged for one minute",
          from);
    }
  }

  long count() {
    return count;
  }
}
