package io.leasehold.raft.spring;

import static org.springframework.boot.context.logging.LoggingApplicationListener.LOGGING_SYSTEM_BEAN_NAME;

import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.event.ApplicationPreparedEvent;
import org.springframework.boot.logging.LogLevel;
import org.springframework.boot.logging.LoggerConfiguration;
import org.springframework.boot.logging.LoggingSystem;
import org.springframework.context.ApplicationListener;
import org.springframework.context.ConfigurableApplicationContext;

/**
 * Quiets Ratis' loggers unless the application has configured them.
 *
 * <p>Inspects the initialized logging system instead of adding default {@code logging.level.*}
 * properties, because those would override {@code logback.xml}.
 */
final class DefaultLogLevels implements ApplicationListener<ApplicationPreparedEvent> {

  private static final Map<String, LogLevel> DEFAULTS =
      Map.of(
          "org.apache.ratis", LogLevel.ERROR,
          // This logger reports an error for each append that arrives during a start or close.
          "org.apache.ratis.server.RaftServer$Division", LogLevel.OFF);

  @Override
  public void onApplicationEvent(ApplicationPreparedEvent event) {
    ConfigurableApplicationContext context = event.getApplicationContext();
    if (context.getEnvironment().getProperty("leasehold.enabled", Boolean.class, true)
        && context.getBeanFactory().getSingleton(LOGGING_SYSTEM_BEAN_NAME)
            instanceof LoggingSystem logging) {
      // Find all unconfigured loggers before setting any level. Otherwise the default on a parent
      // logger would look like the application's setting.
      List<String> loggers = unconfigured(logging);
      loggers.forEach(logger -> logging.setLogLevel(logger, DEFAULTS.get(logger)));
    }
  }

  private static List<String> unconfigured(LoggingSystem logging) {
    try {
      LogLevel root = configuredLevel(logging, LoggingSystem.ROOT_LOGGER_NAME);
      if (root != LogLevel.INFO && root != LogLevel.WARN && root != LogLevel.ERROR) {
        // Keep all levels if the root logger is more verbose than INFO or quieter than ERROR.
        return List.of();
      }
      return DEFAULTS.keySet().stream()
          .filter(logger -> inheritsFromRoot(logging, logger))
          .toList();
    } catch (UnsupportedOperationException _) {
      return List.of(); // A custom logging system need not report its levels.
    }
  }

  private static boolean inheritsFromRoot(LoggingSystem logging, String logger) {
    int parentEnd = Math.max(logger.lastIndexOf('.'), logger.lastIndexOf('$'));
    return configuredLevel(logging, logger) == null
        && (parentEnd < 0 || inheritsFromRoot(logging, logger.substring(0, parentEnd)));
  }

  private static @Nullable LogLevel configuredLevel(LoggingSystem logging, String logger) {
    LoggerConfiguration configuration = logging.getLoggerConfiguration(logger);
    return configuration == null ? null : configuration.getConfiguredLevel();
  }
}
