package io.leasehold.testing;

import static java.util.concurrent.TimeUnit.MINUTES;

import java.util.concurrent.Callable;
import java.util.concurrent.FutureTask;
import org.jspecify.annotations.Nullable;

/** An inheritable thread-local value and a context class loader. */
public record CallerContext(@Nullable String tenant, @Nullable ClassLoader loader) {

  private static final InheritableThreadLocal<String> TENANT = new InheritableThreadLocal<>();

  /** Returns a context with a new class loader. */
  public static CallerContext of(String tenant) {
    return new CallerContext(tenant, new ClassLoader(CallerContext.class.getClassLoader()) {});
  }

  public static CallerContext current() {
    return new CallerContext(TENANT.get(), Thread.currentThread().getContextClassLoader());
  }

  /** Returns what a thread of Leasehold keeps of this context. */
  public CallerContext loaderOnly() {
    return new CallerContext(null, loader);
  }

  /** Gives the calling thread this context. */
  public void enter() {
    TENANT.set(tenant);
    Thread.currentThread().setContextClassLoader(loader);
  }

  /** Runs a call on a new thread with this context, and waits for the result. */
  public <T> T call(Callable<T> call) throws Exception {
    FutureTask<T> result =
        new FutureTask<>(() -> {
          enter();
          return call.call();
        });
    new Thread(result, "caller-" + tenant).start();
    return result.get(1, MINUTES);
  }

  public void run(Runnable action) throws Exception {
    boolean _ =
        call(() -> {
          action.run();
          return true;
        });
  }
}
