package io.leasehold.bench.cluster;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.encoder.PatternLayoutEncoder;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.ConsoleAppender;
import ch.qos.logback.core.FileAppender;
import ch.qos.logback.core.OutputStreamAppender;
import java.nio.file.Path;
import org.slf4j.LoggerFactory;
import org.slf4j.bridge.SLF4JBridgeHandler;

/** Logging of a benchmark process. It uses only Logback, so it runs on every build's jar. */
public final class BenchLog {

  private BenchLog() {}

  /**
   * Only our own errors, to standard error. Ratis takes nodes that come and go, as they do here,
   * for errors, and its lines would tear the tables apart.
   */
  public static void quiet() {
    ConsoleAppender<ILoggingEvent> console = new ConsoleAppender<>();
    console.setTarget("System.err");
    logTo(console, Level.ERROR).getLogger("org.apache.ratis").setLevel(Level.OFF);
  }

  /** Our own lines from INFO, Ratis' errors and other libraries' warnings. */
  public static void toFile(Path path) {
    FileAppender<ILoggingEvent> file = new FileAppender<>();
    file.setFile(path.toString());
    LoggerContext context = logTo(file, Level.WARN);
    context.getLogger("io.leasehold").setLevel(Level.INFO);
    context.getLogger("org.apache.ratis").setLevel(Level.ERROR);
    context.getLogger("org.apache.ratis.server.RaftServer$Division").setLevel(Level.OFF);
  }

  private static LoggerContext logTo(OutputStreamAppender<ILoggingEvent> appender, Level level) {
    SLF4JBridgeHandler.removeHandlersForRootLogger();
    SLF4JBridgeHandler.install();
    LoggerContext context = (LoggerContext) LoggerFactory.getILoggerFactory();
    context.reset();
    PatternLayoutEncoder encoder = new PatternLayoutEncoder();
    encoder.setContext(context);
    encoder.setPattern("%d{HH:mm:ss.SSS} %-5level [%thread] %logger{25} - %msg%n");
    encoder.start();
    appender.setContext(context);
    appender.setEncoder(encoder);
    appender.start();
    Logger root = context.getLogger(Logger.ROOT_LOGGER_NAME);
    root.addAppender(appender);
    root.setLevel(level);
    return context;
  }
}
