package io.leasehold.servers;

import io.leasehold.Subscription;
import io.leasehold.concurrent.LogQueue;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.logging.Handler;
import java.util.logging.Level;
import java.util.logging.LogRecord;
import java.util.logging.Logger;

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
    return records.stream().map(LogRecord::getMessage).toList();
  }

  public List<Level> levels() {
    return records.stream().map(LogRecord::getLevel).toList();
  }

  @Override
  public void publish(LogRecord record) {
    if (record.getLevel().intValue() >= Level.WARNING.intValue()
        && record.getMessage().contains(subject)) {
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
