package io.leasehold.internal.concurrent;

import io.leasehold.internal.text.Quoted;
import java.io.PrintWriter;
import java.io.Writer;
import java.text.MessageFormat;
import java.util.Locale;
import java.util.ResourceBundle;
import org.jspecify.annotations.Nullable;

/**
 * A {@link System.Logger} that writes through the {@link LogQueue}, and still works in shutdown
 * hooks. By default that API writes to {@code java.util.logging}, whose own hook removes all
 * handlers as the JVM exits. From then on this logger uses SLF4J, if the application has it.
 * Resource bundles are ignored, and invisible characters are escaped. Thread-safe.
 */
public final class ShutdownSafeLogger implements System.Logger {

  private static final LogQueue QUEUE = LogQueue.SHARED;

  private final System.Logger platform;

  /** Null if the platform logger does not write to {@code java.util.logging}. */
  private final @Nullable JavaLogging javaLogging;

  private ShutdownSafeLogger(System.Logger platform) {
    this.platform = platform;
    this.javaLogging =
        "java.logging".equals(platform.getClass().getModule().getName())
            ? new JavaLogging(platform.getName())
            : null;
  }

  /** Returns the logger with the name of a class. */
  public static System.Logger of(Class<?> source) {
    return of(source.getName());
  }

  public static System.Logger of(String name) {
    return new ShutdownSafeLogger(System.getLogger(name));
  }

  @Override
  public String getName() {
    return platform.getName();
  }

  @Override
  public boolean isLoggable(Level level) {
    return platform.isLoggable(level) || (isReported(level) && isExiting());
  }

  @Override
  public void log(
      Level level, @Nullable ResourceBundle bundle, String text, @Nullable Throwable cause) {
    add(level, text, null, cause);
  }

  @Override
  public void log(
      Level level, @Nullable ResourceBundle bundle, String format, Object @Nullable ... arguments) {
    add(level, format, arguments, null);
  }

  private void add(
      Level level, String format, Object @Nullable [] arguments, @Nullable Throwable cause) {
    try {
      if (isLoggable(level)) {
        QUEUE.add(new Line(this, level, format(format, arguments), cause));
      }
    } catch (OutOfMemoryError full) {
      QUEUE.countDrop();
    }
  }

  private void write(Level level, String text, @Nullable Throwable cause) {
    if (isReported(level) && isExiting() && logToSlf4j(level, text, cause)) {
      return;
    }
    if (javaLogging == null) {
      platform.log(level, text, cause);
    } else {
      javaLogging.write(level, text, cause);
    }
  }

  /**
   * Gives the logger's name as a line's source, which the JDK would infer from the queue's stack. A
   * separate class, because a runtime may lack {@code java.logging}.
   */
  private static final class JavaLogging {
    private final java.util.logging.Logger logger;

    JavaLogging(String name) {
      logger = java.util.logging.Logger.getLogger(name);
    }

    void write(Level level, String text, @Nullable Throwable cause) {
      var sameSeverity = java.util.logging.Level.parse(Integer.toString(level.getSeverity()));
      logger.logp(sameSeverity, logger.getName(), null, text, cause);
    }
  }

  private record Line(
      ShutdownSafeLogger logger, Level level, String text, @Nullable Throwable cause)
      implements LogQueue.Line {

    @Override
    public void write(String note) {
      if (cause == null || isPrintable(cause)) {
        logger.write(level, Quoted.visible(text + note), cause);
      } else {
        String type = " (%s, which cannot be printed)".formatted(cause.getClass().getName());
        logger.write(level, Quoted.visible(text + type + note), null);
      }
    }

    /** An appender drops the whole line if a method of an application's exception throws. */
    private static boolean isPrintable(Throwable cause) {
      try {
        var _ = cause.getMessage();
        cause.printStackTrace(new PrintWriter(Writer.nullWriter()));
        return true;
      } catch (Throwable ofApplicationCode) {
        return false;
      }
    }

    @Override
    public void report(String warning) {
      new ShutdownSafeLogger(System.getLogger(LogQueue.REPORTER))
          .write(Level.WARNING, warning, null);
    }
  }

  private static boolean isReported(Level level) {
    return level.getSeverity() >= Level.INFO.getSeverity();
  }

  private static String format(String format, Object @Nullable [] arguments) {
    return arguments == null || arguments.length == 0
        ? format
        : new MessageFormat(format, Locale.ROOT).format(arguments);
  }

  /** The JDK reveals that it is exiting only by rejecting a change of its hooks. */
  private static boolean isExiting() {
    try {
      Runtime.getRuntime().removeShutdownHook(Thread.currentThread());
      return false;
    } catch (IllegalStateException exiting) {
      return true;
    }
  }

  /**
   * Uses reflection, because this module depends on no library. Returns false without a provider.
   */
  private boolean logToSlf4j(Level level, String text, @Nullable Throwable cause) {
    String method =
        switch (level) {
          case INFO -> "info";
          case WARNING -> "warn";
          default -> "error";
        };
    try {
      Object logger =
          Class.forName("org.slf4j.LoggerFactory")
              .getMethod("getLogger", String.class)
              .invoke(null, getName());
      if (logger.getClass().getName().equals("org.slf4j.helpers.NOPLogger")) {
        return false;
      }
      Class.forName("org.slf4j.Logger")
          .getMethod(method, String.class, Throwable.class)
          .invoke(logger, text, cause);
      return true;
    } catch (ReflectiveOperationException | LinkageError unavailable) {
      return false;
    }
  }
}
