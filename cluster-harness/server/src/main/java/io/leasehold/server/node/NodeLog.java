package io.leasehold.server.node;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.PatternLayout;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.util.LevelToSyslogSeverity;
import ch.qos.logback.core.ConsoleAppender;
import ch.qos.logback.core.encoder.Encoder;
import ch.qos.logback.core.encoder.LayoutWrappingEncoder;
import ch.qos.logback.core.rolling.FixedWindowRollingPolicy;
import ch.qos.logback.core.rolling.RollingFileAppender;
import ch.qos.logback.core.rolling.SizeBasedTriggeringPolicy;
import ch.qos.logback.core.status.NopStatusListener;
import ch.qos.logback.core.util.FileSize;
import io.leasehold.internal.concurrent.LogQueue;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.logging.LogManager;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.bridge.SLF4JBridgeHandler;

/** Configures this process' logging. Must be called before anything logs. */
public final class NodeLog {

  /** The name of the log file in a node's data directory. */
  public static final String FILE = "node.log";

  private static final String PATTERN =
      "%d{yyyy-MM-dd HH:mm:ss.SSS} %-5level [%thread] %logger{25} - %msg%n";
  private static final int FILES_MAX = 4;
  private static final String FILE_BYTES_MAX = "5MB";

  /**
   * A logger that is turned off, because it logs an error for each request that arrives while a
   * node starts or closes.
   */
  private static final String RAFT_SERVER = "org.apache.ratis.server.RaftServer$Division";

  /** These log a hundred lines per start or election, or a stack trace per stray connection. */
  private static final List<String> NOISY_LOGGERS =
      List.of(
          "org.apache.ratis.server.RaftServerConfigKeys",
          "org.apache.ratis.grpc.GrpcConfigKeys",
          "org.apache.ratis.thirdparty.io.grpc.netty.NettyServerTransport.connections");

  static {
    // The log's writer is a daemon. Logback is not stopped, because that waits for a blocked write.
    Runtime.getRuntime().addShutdownHook(new Thread(LogQueue.SHARED::flush, "log-flush"));
  }

  private NodeLog() {}

  /** Logs only errors, to stderr. For commands that print their own messages. */
  public static void errorsOnly() {
    if (!(LoggerFactory.getILoggerFactory() instanceof LoggerContext)) {
      // ErrorLogProvider needs no configuration. Removing the console handler would first create
      // it.
      LogManager.getLogManager().reset();
      SLF4JBridgeHandler.install();
      return;
    }
    LoggerContext context = resetContext();
    addConsole(context);
    context.getLogger(Logger.ROOT_LOGGER_NAME).setLevel(Level.ERROR);
  }

  /** Disables logging, for a node that reports its start failure on stderr. */
  static void silent() {
    resetContext().getLogger(Logger.ROOT_LOGGER_NAME).setLevel(Level.OFF);
  }

  /**
   * Logs to a file that rolls over at 5 MB, and keeps four older files.
   *
   * @param level the level for Leasehold. Ratis logs errors and other libraries warnings; at DEBUG,
   *     they log at INFO
   */
  public static void toFile(Path file, String level) {
    LoggerContext context = resetContext();
    RollingFileAppender<ILoggingEvent> rolling = new RollingFileAppender<>();
    rolling.setContext(context);
    rolling.setFile(file.toString());
    rolling.setEncoder(encoder(context, new PatternLayout()));

    FixedWindowRollingPolicy window = new FixedWindowRollingPolicy();
    window.setContext(context);
    window.setParent(rolling);
    window.setFileNamePattern(file.toString().replace("%", "\\%") + ".%i");
    window.setMinIndex(1);
    window.setMaxIndex(FILES_MAX);
    window.start();
    SizeBasedTriggeringPolicy<ILoggingEvent> trigger = new SizeBasedTriggeringPolicy<>();
    trigger.setContext(context);
    trigger.setMaxFileSize(FileSize.valueOf(FILE_BYTES_MAX));
    trigger.start();
    rolling.setRollingPolicy(window);
    rolling.setTriggeringPolicy(trigger);
    rolling.start();

    context.getLogger(Logger.ROOT_LOGGER_NAME).addAppender(QueuedAppender.before(rolling));
    setLevels(context, level);
  }

  /** Like {@link #toFile}, but logs to stderr. */
  static void toStderr(String level) {
    LoggerContext context = resetContext();
    addConsole(context);
    setLevels(context, level);
  }

  private static void addConsole(LoggerContext context) {
    ConsoleAppender<ILoggingEvent> console = new ConsoleAppender<>();
    console.setContext(context);
    console.setTarget("System.err");
    console.setEncoder(consoleEncoder(context, Journal.ofStderr()));
    console.start();
    context.getLogger(Logger.ROOT_LOGGER_NAME).addAppender(QueuedAppender.before(console));
  }

  private static void setLevels(LoggerContext context, String level) {
    Level own = Level.toLevel(level, Level.INFO);
    boolean all = Level.DEBUG.isGreaterOrEqual(own);
    context.getLogger(Logger.ROOT_LOGGER_NAME).setLevel(all ? Level.INFO : Level.WARN);
    if (all) {
      NOISY_LOGGERS.forEach(noisy -> context.getLogger(noisy).setLevel(Level.WARN));
    } else {
      context.getLogger("org.apache.ratis").setLevel(Level.ERROR);
      context.getLogger(RAFT_SERVER).setLevel(Level.OFF);
    }
    context.getLogger("io.leasehold").setLevel(own);
  }

  private static LoggerContext resetContext() {
    LoggerContext context = (LoggerContext) LoggerFactory.getILoggerFactory();
    context.reset();
    context.getStatusManager().add(new NopStatusListener());
    SLF4JBridgeHandler.removeHandlersForRootLogger();
    SLF4JBridgeHandler.install();
    return context;
  }

  static Encoder<ILoggingEvent> consoleEncoder(LoggerContext context, Journal journal) {
    return encoder(
        context,
        new PatternLayout() {
          @Override
          public String doLayout(ILoggingEvent event) {
            return journal.withPriority(
                LevelToSyslogSeverity.convert(event), super.doLayout(event));
          }
        });
  }

  private static Encoder<ILoggingEvent> encoder(LoggerContext context, PatternLayout layout) {
    layout.setContext(context);
    layout.setPattern(PATTERN);
    layout.start();
    LayoutWrappingEncoder<ILoggingEvent> encoder = new LayoutWrappingEncoder<>();
    encoder.setContext(context);
    encoder.setLayout(layout);
    encoder.setCharset(StandardCharsets.UTF_8);
    encoder.start();
    return encoder;
  }
}
