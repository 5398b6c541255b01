package io.leasehold.testing;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import io.leasehold.Subscription;
import io.leasehold.internal.concurrent.LogQueue;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.slf4j.LoggerFactory;

/**
 * Records what an SLF4J logger logs at INFO and above, until it is closed. Meanwhile all lines
 * bypass the {@link LogQueue}, so that none is late or dropped. Thread-safe.
 */
public final class RecordedLog extends AppenderBase<ILoggingEvent> implements AutoCloseable {

  private final Subscription bypass = LogQueue.SHARED.bypass();
  private final Logger logger;
  private final List<ILoggingEvent> events = new CopyOnWriteArrayList<>();

  private RecordedLog(Logger logger) {
    this.logger = logger;
  }

  public static RecordedLog of(Class<?> source) {
    return of(source.getName());
  }

  public static RecordedLog of(String source) {
    RecordedLog log = new RecordedLog((Logger) LoggerFactory.getLogger(source));
    log.start();
    synchronized (log.logger) {
      log.logger.setLevel(Level.INFO);
      log.logger.addAppender(log);
    }
    return log;
  }

  @Override
  protected void append(ILoggingEvent event) {
    events.add(event);
  }

  public List<String> messages() {
    return events.stream().map(ILoggingEvent::getFormattedMessage).toList();
  }

  /** Returns the messages of the exceptions that were logged with a stack trace. */
  public List<String> exceptionMessages() {
    return events.stream()
        .filter(event -> event.getThrowableProxy() != null)
        .map(event -> String.valueOf(event.getThrowableProxy().getMessage()))
        .toList();
  }

  /** Asserts that exactly one line was logged, and returns its message. */
  public String onlyMessage() {
    List<String> messages = messages();
    assertThat(messages).hasSize(1);
    return messages.getFirst();
  }

  /** Returns the messages of warnings and errors that contain a text. */
  public List<String> warningsWith(String text) {
    return events.stream()
        .filter(event -> event.getLevel().isGreaterOrEqual(Level.WARN))
        .map(ILoggingEvent::getFormattedMessage)
        .filter(message -> message.contains(text))
        .toList();
  }

  /** Returns the lines that contain a text. Each starts with its level. */
  public List<String> linesWith(String text) {
    return events.stream()
        .map(event -> event.getLevel() + " " + event.getFormattedMessage())
        .filter(line -> line.contains(text))
        .toList();
  }

  @Override
  public void close() {
    bypass.close();
    synchronized (logger) {
      logger.detachAppender(this);
      if (!logger.iteratorForAppenders().hasNext()) {
        logger.setLevel(null);
      }
    }
  }
}
