package io.leasehold.store.logging;

import io.leasehold.internal.concurrent.LogQueue;
import io.leasehold.internal.text.Quoted;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;
import org.slf4j.helpers.FormattingTuple;
import org.slf4j.helpers.MessageFormatter;

/**
 * Logs to SLF4J through the {@link LogQueue}, so that no caller waits for an appender. The methods
 * take SLF4J's patterns and a trailing exception, and format on the calling thread. Invisible
 * characters are escaped. Thread-safe.
 */
public final class QueuedLogger {

  private static final LogQueue QUEUE = LogQueue.SHARED;

  private final Logger target;
  private final boolean droppable;

  private QueuedLogger(String name, boolean droppable) {
    this.target = LoggerFactory.getLogger(name);
    this.droppable = droppable;
  }

  /** Returns the logger with the name of a class. */
  public static QueuedLogger of(Class<?> source) {
    return of(source.getName());
  }

  public static QueuedLogger of(String name) {
    return new QueuedLogger(name, true);
  }

  /** Returns the audit logger. It drops no line, so callers check {@link LogQueue#isBacklogged}. */
  public static QueuedLogger audit() {
    return new QueuedLogger("io.leasehold.audit", false);
  }

  public boolean isInfoEnabled() {
    return target.isInfoEnabled();
  }

  public void debug(String pattern, @Nullable Object... arguments) {
    if (target.isDebugEnabled()) {
      add(Level.DEBUG, pattern, arguments);
    }
  }

  public void info(String pattern, @Nullable Object... arguments) {
    if (target.isInfoEnabled()) {
      add(Level.INFO, pattern, arguments);
    }
  }

  public void warn(String pattern, @Nullable Object... arguments) {
    if (target.isWarnEnabled()) {
      add(Level.WARN, pattern, arguments);
    }
  }

  public void error(String pattern, @Nullable Object... arguments) {
    if (target.isErrorEnabled()) {
      add(Level.ERROR, pattern, arguments);
    }
  }

  private void add(Level level, String pattern, @Nullable Object[] arguments) {
    if (!droppable) {
      QUEUE.addUndroppable(line(level, pattern, arguments));
      return;
    }
    try {
      QUEUE.add(line(level, pattern, arguments));
    } catch (OutOfMemoryError full) {
      QUEUE.countDrop();
    }
  }

  private Line line(Level level, String pattern, @Nullable Object[] arguments) {
    FormattingTuple formatted = MessageFormatter.arrayFormat(pattern, arguments);
    return new Line(target, level, formatted.getMessage(), formatted.getThrowable());
  }

  private record Line(Logger target, Level level, String text, @Nullable Throwable cause)
      implements LogQueue.Line {

    @Override
    public void write(String note) {
      String line = Quoted.visible(text + note);
      switch (level) {
        case TRACE -> target.trace(line, cause);
        case DEBUG -> target.debug(line, cause);
        case INFO -> target.info(line, cause);
        case WARN -> target.warn(line, cause);
        case ERROR -> target.error(line, cause);
      }
    }

    @Override
    public void report(String warning) {
      LoggerFactory.getLogger(LogQueue.REPORTER).warn(warning);
    }
  }
}
