package io.leasehold.raft.runtime;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.UnsynchronizedAppenderBase;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.logging.Handler;
import java.util.logging.LogRecord;
import org.slf4j.LoggerFactory;

/**
 * Blocks each thread that writes one of Leasehold's lines with a given text, through SLF4J or
 * {@code java.util.logging}. It stalls the whole JVM's log, so use it in a {@link Scenario}.
 */
final class BlockedLog extends UnsynchronizedAppenderBase<ILoggingEvent> {

  /** The reference keeps the handler from being garbage collected. */
  private static final java.util.logging.Logger PLATFORM =
      java.util.logging.Logger.getLogger("io.leasehold");

  private final String text;
  private final CompletableFuture<Void> unblocked = new CompletableFuture<>();
  private final List<String> lines = new CopyOnWriteArrayList<>();
  private volatile boolean reached;

  private BlockedLog(String text) {
    this.text = text;
  }

  static BlockedLog at(String text) {
    BlockedLog log = new BlockedLog(text);
    log.start();
    Logger logger = (Logger) LoggerFactory.getLogger("io.leasehold");
    logger.setLevel(Level.INFO);
    logger.setAdditive(false);
    logger.addAppender(log);
    PLATFORM.setUseParentHandlers(false);
    PLATFORM.addHandler(
        new Handler() {
          @Override
          public void publish(LogRecord line) {
            log.write(line.getMessage());
          }

          @Override
          public void flush() {}

          @Override
          public void close() {}
        });
    return log;
  }

  @Override
  protected void append(ILoggingEvent event) {
    write(event.getFormattedMessage());
  }

  private void write(String line) {
    if (line.contains(text)) {
      reached = true;
      unblocked.join();
    }
    lines.add(line);
  }

  void awaitBlocked() {
    Nodes.await("a line with '" + text + "' blocks").until(() -> reached);
  }

  void unblock() {
    unblocked.complete(null);
  }

  /** Returns the written lines that contain a text. */
  List<String> linesWith(String part) {
    return lines.stream().filter(line -> line.contains(part)).toList();
  }
}
