package io.leasehold.harness.http;

import io.leasehold.time.Timer;
import java.time.Duration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Counts malformed requests, and logs at most one a minute. Confined to the event loop. */
final class MalformedRequests {

  private static final Logger LOG = LoggerFactory.getLogger(MalformedRequests.class);
  private static final Duration WARNING_INTERVAL = Duration.ofMinutes(1);

  private final Timer timer;
  private long count;
  private boolean isSuppressed;

  MalformedRequests(Timer timer) {
    this.timer = timer;
  }

  void record(String from) {
    count++;
    if (!isSuppressed) {
      isSuppressed = true;
      var unused = timer.schedule(WARNING_INTERVAL, () -> isSuppressed = false);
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
