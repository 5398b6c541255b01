package io.leasehold.internal.concurrent;

import java.util.concurrent.ThreadFactory;
import org.jspecify.annotations.Nullable;

/**
 * Creates the threads that run application code. They have the context class loader that was
 * {@linkplain #capture captured}, whichever thread requests them, and no inheritable thread-locals.
 * Thread-safe.
 */
public final class ThreadContext {

  private final @Nullable ClassLoader loader = Thread.currentThread().getContextClassLoader();

  private ThreadContext() {}

  /** Returns the calling thread's current context. */
  public static ThreadContext capture() {
    return new ThreadContext();
  }

  /** Returns an unstarted daemon thread. */
  public Thread daemon(String name, Runnable task) {
    Thread thread = Threads.daemon(name, task);
    thread.setContextClassLoader(loader);
    return thread;
  }

  /** Like {@link #daemon}, but the thread is a daemon only if the calling thread is one. */
  public Thread named(String name, Runnable task) {
    Thread thread = daemon(name, task);
    thread.setDaemon(Thread.currentThread().isDaemon());
    return thread;
  }

  /** Returns a factory of daemon threads that all have the same name. */
  public ThreadFactory daemons(String name) {
    return new Daemons(this, name);
  }

  /** Creates daemon threads with a context's class loader and one name. */
  public record Daemons(ThreadContext context, String name) implements ThreadFactory {

    @Override
    public Thread newThread(Runnable task) {
      return context.daemon(name, task);
    }

    /** Returns a task that first makes its thread, a new daemon, like one of this factory. */
    public Runnable adopting(Runnable task) {
      return () -> {
        Thread.currentThread().setName(name);
        Thread.currentThread().setContextClassLoader(context.loader);
        task.run();
      };
    }
  }

  /** Starts a daemon thread, or returns false if the process is at its limit of threads. */
  public boolean tryStart(String name, Runnable task) {
    return Threads.tryStart(daemon(name, task));
  }

  /** Runs a task on the calling thread, with the captured class loader. */
  public void run(Runnable task) {
    Thread thread = Thread.currentThread();
    ClassLoader own = thread.getContextClassLoader();
    thread.setContextClassLoader(loader);
    try {
      task.run();
    } finally {
      thread.setContextClassLoader(own);
    }
  }
}
