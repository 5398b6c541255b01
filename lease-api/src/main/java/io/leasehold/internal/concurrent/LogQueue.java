package io.leasehold.internal.concurrent;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.leasehold.Subscription;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Writes log lines in order on a thread of its own, so that a blocked appender blocks no caller.
 * The thread runs while the queue is {@linkplain #open open} or has lines. Thread-safe.
 *
 * <p>A line has the timestamp of its write, and a thread name that starts with {@code
 * leasehold-log/}. The caller's MDC, the source location and the message's separate arguments are
 * lost. A delayed line ends with a note such as {@code (logged 2500 ms late)}.
 *
 * <p>A member is {@code DEGRADED} once its log has been blocked for 5 s. A full queue drops
 * ordinary lines, which {@code leasehold.log.dropped} counts. Once audit lines have filled their
 * reserve too, the node rejects revocations and administrative changes, over HTTP with 503.
 *
 * <p>Waiting lines are lost if the process is killed, exits without closing its provider, or exits
 * while its log is blocked or slow. Lines that an appender fails to write may not even be counted,
 * because Logback does not pass such failures on. A request does not wait for its audit line, so in
 * these cases a change can take effect without a record.
 */
public final class LogQueue {

  /** The number of waiting lines at which further ones are dropped. */
  public static final int LINES_MAX = 1024;

  /** The name of the logger that reports dropped lines. */
  public static final String REPORTER = "io.leasehold.log";

  private static final String THREAD = "leasehold-log";
  private static final long LATE_NANOS = TimeUnit.SECONDS.toNanos(1);
  private static final long BLOCKED_NANOS = TimeUnit.SECONDS.toNanos(5);
  private static final long FLUSH_NANOS = TimeUnit.SECONDS.toNanos(2);

  /** The queue of all loggers. It is shared because loggers are constants and share appenders. */
  public static final LogQueue SHARED = new LogQueue(System::nanoTime, Threads.daemons(THREAD));

  /** A formatted line and its destination. Both methods may block. */
  public interface Line {
    /** Writes the line, followed by a note that is empty unless the line is late. */
    void write(String note);

    /** Writes a warning to {@link #REPORTER}, through the same logging API as this line. */
    void report(String warning);
  }

  private record Entry(Line line, String thread, long addedNanos) {}

  private final LongSupplier nanos;
  private final ThreadFactory threads;
  private final Object lock = new Object();
  private final AtomicInteger users = new AtomicInteger();
  private final AtomicInteger bypasses = new AtomicInteger();

  /** Includes the line that is being written. Linked, so that a full heap cannot corrupt it. */
  private final Queue<Entry> entries = new ConcurrentLinkedQueue<>();

  private volatile @Nullable Thread writer;

  @GuardedBy("lock")
  private long added;

  @GuardedBy("lock")
  private long written;

  @GuardedBy("lock")
  private long dropped;

  @GuardedBy("lock")
  private long reported;

  /** The number of lines that precede the first unreported drop. */
  @GuardedBy("lock")
  private long gap;

  /** When the writer began its current line. */
  @GuardedBy("lock")
  private long busySinceNanos;

  LogQueue(LongSupplier nanos, ThreadFactory threads) {
    this.nanos = nanos;
    this.threads = threads;
  }

  /** Queues a line, or drops it if {@link #LINES_MAX} lines are waiting. */
  public void add(Line line) {
    add(line, LINES_MAX);
  }

  /** Queues a line that is never dropped. The caller bounds these with {@link #isBacklogged}. */
  public void addUndroppable(Line line) {
    add(line, Long.MAX_VALUE);
  }

  private void add(Line line, long limit) {
    if (Thread.currentThread() == writer || bypasses.get() > 0) {
      line.write("");
      return;
    }
    synchronized (lock) {
      if (added - written < limit) {
        long now = nanos.getAsLong();
        entries.add(new Entry(line, Thread.currentThread().getName(), now));
        if (added++ == written) {
          busySinceNanos = now;
        }
      } else {
        countDrop();
      }
      wakeWriter();
    }
  }

  /** Whether undroppable lines have filled another {@link #LINES_MAX} places. */
  public boolean isBacklogged() {
    synchronized (lock) {
      return added - written >= 2 * LINES_MAX;
    }
  }

  /** Whether one line has been due for five seconds. */
  public boolean isBlocked() {
    synchronized (lock) {
      return written < added && nanos.getAsLong() - busySinceNanos >= BLOCKED_NANOS;
    }
  }

  /** Counts a line that could not be formatted or queued. Does not allocate. */
  public void countDrop() {
    synchronized (lock) {
      if (dropped++ == reported) {
        gap = added;
      }
    }
  }

  /** Returns the number of lines dropped so far. */
  public long dropped() {
    synchronized (lock) {
      return dropped;
    }
  }

  /**
   * Keeps the writer running, so that lines are written even while no thread can be started.
   * Closing the result flushes.
   */
  public Subscription open() {
    Subscription use = count(users);
    synchronized (lock) {
      wakeWriter();
    }
    return () -> {
      use.close();
      flush();
    };
  }

  /** For tests that read the log: makes callers write their own lines until the result closes. */
  public Subscription bypass() {
    Subscription bypass = count(bypasses);
    flush();
    return bypass;
  }

  private static Subscription count(AtomicInteger counter) {
    AtomicBoolean closed = new AtomicBoolean();
    counter.incrementAndGet();
    return () -> counter.addAndGet(closed.getAndSet(true) ? 0 : -1);
  }

  /**
   * Waits until the lines queued so far are written, for at most two seconds. The time counts from
   * the start of the current write, so that many closes wait for a blocked appender only once. An
   * interrupt is preserved and does not shorten the wait.
   */
  public void flush() {
    boolean interrupted = false;
    synchronized (lock) {
      wakeWriter();
      long target = added;
      long deadline = busySinceNanos + FLUSH_NANOS;
      while (written < target && writer != null && deadline - nanos.getAsLong() > 0) {
        try {
          TimeUnit.NANOSECONDS.timedWait(lock, deadline - nanos.getAsLong());
        } catch (InterruptedException _) {
          interrupted = true;
        }
      }
    }
    if (interrupted) {
      Thread.currentThread().interrupt();
    }
  }

  @GuardedBy("lock")
  private void wakeWriter() {
    lock.notifyAll();
    if (writer == null && (written < added || users.get() > 0)) {
      try {
        Thread thread = threads.newThread(FullHeap.retrying(this::drain));
        // The thread may outlive the application that happened to log first.
        thread.setContextClassLoader(LogQueue.class.getClassLoader());
        thread.start();
        writer = thread;
        busySinceNanos = nanos.getAsLong();
      } catch (RuntimeException | Error noThread) {
        // The lines stay queued, and the next line or flush tries again.
      }
    }
  }

  private void drain() {
    for (Entry entry = next(); entry != null; entry = next()) {
      try {
        write(entry);
      } catch (Throwable failedAppender) {
        countDrop();
      }
      try {
        reportDrops(entry.line());
      } catch (Throwable failedAppender) {
        // The report is repeated after the next line.
      }
      synchronized (lock) {
        entries.remove();
        written++;
        busySinceNanos = nanos.getAsLong();
        lock.notifyAll();
      }
    }
  }

  /** Waits for a line. Returns null if the writer must end. */
  private @Nullable Entry next() {
    synchronized (lock) {
      while (written == added && users.get() > 0) {
        try {
          lock.wait();
        } catch (InterruptedException _) {
          // Only closing ends the writer.
        }
      }
      if (written == added) {
        writer = null;
      }
      return entries.peek();
    }
  }

  private void write(Entry entry) {
    long late = nanos.getAsLong() - entry.addedNanos();
    // Log patterns print the thread's name, which often is all that identifies the node.
    Thread.currentThread().setName(THREAD + "/" + entry.thread());
    try {
      entry.line().write(late < LATE_NANOS ? "" : " (logged " + late / 1_000_000 + " ms late)");
    } finally {
      Thread.currentThread().setName(THREAD);
    }
  }

  /** Reports where the first line is missing, and so at most once for each full queue. */
  private void reportDrops(Line last) {
    long count;
    synchronized (lock) {
      count = written + 1 >= gap ? dropped - reported : 0;
    }
    if (count > 0) {
      last.report(
          "Log lines dropped: "
              + count
              + "; the log was blocked, too slow or failing, so check its console or disk");
      synchronized (lock) {
        reported += count;
        gap = added;
      }
    }
  }
}
