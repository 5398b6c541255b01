package io.leasehold.server.node;

import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.Appender;
import ch.qos.logback.core.UnsynchronizedAppenderBase;
import io.leasehold.internal.concurrent.LogQueue;
import org.slf4j.LoggerFactory;

/**
 * Passes the lines of Ratis and other libraries through the {@link LogQueue} too. Leasehold's own
 * lines arrive on the queue's thread, and are not queued again. Thread-safe.
 */
final class QueuedAppender extends UnsynchronizedAppenderBase<ILoggingEvent> {

  private final Appender<ILoggingEvent> target;

  private QueuedAppender(Appender<ILoggingEvent> target) {
    this.target = target;
  }

  /** Returns a started appender in front of a started one. */
  static QueuedAppender before(Appender<ILoggingEvent> target) {
    QueuedAppender queued = new QueuedAppender(target);
    queued.setContext(target.getContext());
    queued.start();
    return queued;
  }

  @Override
  protected void append(ILoggingEvent event) {
    try {
      event.prepareForDeferredProcessing();
      LogQueue.SHARED.add(new Line(target, event));
    } catch (OutOfMemoryError full) {
      LogQueue.SHARED.countDrop();
    }
  }

  @Override
  public void stop() {
    super.stop();
    target.stop();
  }

  private record Line(Appender<ILoggingEvent> target, ILoggingEvent event)
      implements LogQueue.Line {

    /** Omits the note, because the event has the time at which it was logged. */
    @Override
    public void write(String note) {
      target.doAppend(event);
    }

    @Override
    public void report(String warning) {
      LoggerFactory.getLogger(LogQueue.REPORTER).warn(warning);
    }
  }
}
