package io.leasehold.raft.simulation;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import io.leasehold.Subscription;
import io.leasehold.internal.concurrent.LogQueue;
import java.util.ArrayList;
import java.util.List;
import org.slf4j.LoggerFactory;

/**
 * Collects the errors that the code under test logs on the simulation's thread. A logged error is a
 * violation, because a node only logs the exceptions of its tasks. Lower log levels are suppressed
 * because of their volume.
 */
final class LoggedErrors extends AppenderBase<ILoggingEvent> implements AutoCloseable {

  /** The message of the exception that a simulated application's task throws on purpose. */
  static final String INJECTED = "injected failure";

  private final Subscription bypass = LogQueue.SHARED.bypass();
  private final Thread thread = Thread.currentThread();
  private final List<String> errors = new ArrayList<>();

  private LoggedErrors() {}

  static LoggedErrors listen() {
    LoggedErrors loggedErrors = new LoggedErrors();
    Logger logger = logger();
    loggedErrors.setContext(logger.getLoggerContext());
    loggedErrors.start();
    synchronized (logger) {
      logger.addAppender(loggedErrors);
      logger.setLevel(Level.ERROR);
      logger.setAdditive(false);
    }
    return loggedErrors;
  }

  private static Logger logger() {
    return (Logger) LoggerFactory.getLogger("io.leasehold");
  }

  @Override
  protected void append(ILoggingEvent event) {
    if (Thread.currentThread() == thread && !reportsInjectedFailure(event)) {
      String cause =
          event.getThrowableProxy() == null
              ? ""
              : ": "
                  + event.getThrowableProxy().getClassName()
                  + " "
                  + event.getThrowableProxy().getMessage();
      errors.add(event.getFormattedMessage() + cause);
    }
  }

  private static boolean reportsInjectedFailure(ILoggingEvent event) {
    return event.getThrowableProxy() != null
        && INJECTED.equals(event.getThrowableProxy().getMessage())
        && event.getFormattedMessage().matches(".*task of (singleton|partition) .*");
  }

  /** Throws if an error was logged. */
  void check() {
    if (!errors.isEmpty()) {
      throw new Violation(Violation.Rule.NO_ERROR, errors.getFirst());
    }
  }

  @Override
  public void close() {
    bypass.close();
    Logger logger = logger();
    synchronized (logger) {
      logger.detachAppender(this);
      if (!logger.iteratorForAppenders().hasNext()) {
        logger.setLevel(null);
        logger.setAdditive(true);
      }
    }
    stop();
  }
}
