package io.leasehold.servers;

import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.Subscription;
import io.leasehold.internal.concurrent.LogQueue;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.logging.Handler;
import java.util.logging.Level;
import java.util.logging.LogRecord;
import java.util.logging.Logger;
import java.util.stream.Stream;

/**
 * Records Leasehold's warnings and errors that mention a subject, until it is closed. Thread-safe.
 */
public final class Warnings extends Handler implements AutoCloseable {

  private final Subscription bypass = LogQueue.SHARED.bypass();
  private final Logger logger = Logger.getLogger("io.leasehold");
  private final List<LogRecord> records = new CopyOnWriteArrayList<>();
  private final String subject;

  private Warnings(String subject) {
    this.subject = subject;
  }

  public static Warnings about(String subject) {
    Warnings warnings = new Warnings(subject);
    warnings.logger.addHandler(warnings);
    return warnings;
  }

  public List<String> messages() {
    return warnings().map(LogRecord::getMessage).toList();
  }

  /** Asserts that there was exactly one warning or error, and returns its message. */
  public String onlyMessage() {
    List<String> messages = messages();
    assertThat(messages).hasSize(1);
    return messages.getFirst();
  }

  public List<Level> levels() {
    return warnings().map(LogRecord::getLevel).toList();
  }

  /** Returns the lines of all levels. */
  public List<LogRecord> allLines() {
    return List.copyOf(records);
  }

  private Stream<LogRecord> warnings() {
    return records.stream().filter(line -> line.getLevel().intValue() >= Level.WARNING.intValue());
  }

  @Override
  public void publish(LogRecord record) {
    if (record.getMessage().contains(subject)) {
      records.add(record);
    }
  }

  @Override
  public void flush() {}

  @Override
  public void close() {
    bypass.close();
    logger.removeHandler(this);
  }
}
