package io.leasehold.internal.concurrent;

import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.Subscription;
import java.lang.System.Logger.Level;
import java.util.ArrayList;
import java.util.List;
import java.util.logging.Logger;
import org.junit.jupiter.api.Test;

/** The lines of the recipes and backends, which contain users' names. */
final class ShutdownSafeLoggerTest {

  @Test
  void invisibleCharactersAreEscapedAndTheLinesOwnBreaksKept() {
    List<String> lines = new ArrayList<>();
    Logger target = Logger.getLogger(ShutdownSafeLoggerTest.class.getName());
    target.setLevel(java.util.logging.Level.WARNING);
    target.setFilter(line -> !lines.add(line.getMessage()));
    System.Logger log = ShutdownSafeLogger.of(ShutdownSafeLoggerTest.class);

    Subscription bypass = LogQueue.SHARED.bypass();
    try (bypass) {
      log.log(Level.WARNING, "lease {0} failed", "a\u202eb");
      log.log(Level.WARNING, "ä\u2028\u2029\nsecond line", new IllegalStateException());
    } finally {
      target.setFilter(null);
    }

    assertThat(lines).containsExactly("lease a\\u202eb failed", "ä\\u2028\\u2029\nsecond line");
  }
}
