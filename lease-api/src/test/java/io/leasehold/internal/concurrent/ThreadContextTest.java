package io.leasehold.internal.concurrent;

import static java.util.concurrent.TimeUnit.MINUTES;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.leasehold.testing.CallerContext;
import java.lang.ref.WeakReference;
import java.util.concurrent.Callable;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Test;

final class ThreadContextTest {

  private final CallerContext application = CallerContext.of("application");
  private final CallerContext request = CallerContext.of("request");

  @Test
  void threadHasTheCapturedClassLoaderAndNoInheritableValues() throws Exception {
    ThreadContext context = application.call(ThreadContext::capture);

    assertThat(request.call(() -> contextOfNewThread(context))).isEqualTo(application.loaderOnly());
  }

  @Test
  void discardedContextDoesNotRetainItsClassLoader() throws Exception {
    WeakReference<ClassLoader> loader =
        CallerContext.of("undeployed")
            .call(() -> new WeakReference<>(contextOfNewThread(ThreadContext.capture()).loader()));

    await()
        .atMost(1, MINUTES)
        .until(() -> {
          System.gc();
          return loader.refersTo(null);
        });
  }

  private static CallerContext contextOfNewThread(ThreadContext context) throws Exception {
    return start(context, CallerContext::current).get(1, MINUTES);
  }

  private static <T> FutureTask<T> start(ThreadContext context, Callable<T> call) {
    FutureTask<T> result = new FutureTask<>(call);
    assertThat(context.tryStart("task", result)).isTrue();
    return result;
  }
}
