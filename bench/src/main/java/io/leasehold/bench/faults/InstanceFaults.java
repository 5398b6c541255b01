package io.leasehold.bench.faults;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import io.leasehold.harness.process.Patience;
import io.leasehold.internal.concurrent.Threads;
import java.time.Duration;
import org.slf4j.LoggerFactory;

/** The troubles of an application that embeds a member. Each starts now, and ends by itself. */
final class InstanceFaults {

  private volatile long blockedUntilNanos = System.nanoTime();

  /** Adds an appender that, like a console appender, runs on the caller's thread under a lock. */
  long addConsole(String ratisLevel) {
    LoggerContext context = (LoggerContext) LoggerFactory.getILoggerFactory();
    AppenderBase<ILoggingEvent> console =
        new AppenderBase<>() {
          @Override
          protected void append(ILoggingEvent event) {
            long left = blockedUntilNanos - System.nanoTime();
            if (left > 0) {
              Patience.rest(Duration.ofNanos(left));
            }
          }
        };
    console.setName("console");
    console.setContext(context);
    console.start();
    context.getLogger(Logger.ROOT_LOGGER_NAME).detachAppender("console");
    context.getLogger(Logger.ROOT_LOGGER_NAME).addAppender(console);
    context.getLogger("org.apache.ratis").setLevel(Level.toLevel(ratisLevel));
    context.getLogger("org.apache.ratis.server.RaftServer$Division").setLevel(null);
    return 0;
  }

  long blockConsole(Duration duration) {
    blockedUntilNanos = System.nanoTime() + duration.toNanos();
    return 0;
  }

  long spin(int threads, Duration duration) {
    long endNanos = System.nanoTime() + duration.toNanos();
    Runnable spin =
        () -> {
          while (System.nanoTime() - endNanos < 0) {
            Thread.onSpinWait();
          }
        };
    // In the background, because the first threads delay the start of the others.
    Threads.daemon(
            "busy",
            () -> {
              for (int i = 0; i < threads; i++) {
                Threads.daemon("busy-" + i, spin).start();
              }
            })
        .start();
    return 0;
  }
}
