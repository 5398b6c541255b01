package io.leasehold.harness.shards;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import io.leasehold.Subscription;
import io.leasehold.internal.concurrent.LogQueue;
import java.util.Collection;
import org.slf4j.LoggerFactory;

/**
 * Suppresses log output and collects the failures of strand tasks. A strand only logs them, but
 * they must fail the test.
 */
final class StrandFailures extends AppenderBase<ILoggingEvent> implements AutoCloseable {

  private final Subscription bypass = LogQueue.SHARED.bypass();
  private final Logger logger = (Logger) LoggerFactory.getLogger("io.leasehold");
  private final Collection<String> found;

  private StrandFailures(Collection<String> found) {
    this.found = found;
  }

  /** Collects failures from all threads until closed. */
  static StrandFailures listen(Collection<String> found) {
    StrandFailures failures = new StrandFailures(found);
    failures.setContext(failures.logger.getLoggerContext());
    failures.start();
    failures.logger.addAppender(failures);
    failures.logger.setAdditive(false);
    return failures;
  }

  @Override
  protected void append(ILoggingEvent line) {
    if (line.getLoggerName().endsWith(".Strand")) {
      found.add(line.getFormattedMessage() + ": " + line.getThrowableProxy().getMessage());
    }
  }

  @Override
  public void close() {
    bypass.close();
    logger.detachAppender(this);
    logger.setAdditive(true);
  }
}
