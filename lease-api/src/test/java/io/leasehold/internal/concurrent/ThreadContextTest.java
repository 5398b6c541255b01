package io.leasehold.internal.concurrent;

import static java.util.concurrent.TimeUnit.MINUTES;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.leasehold.testing.CallerContext;
import java.lang.ref.WeakReference;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Test;

final class ThreadContextTest {

  private final CallerContext application = CallerContext.of("application");
  private final CallerContext request = CallerContext.of("request");

  @Test
  void valueThatTheBuilderSetsLaterIsNotCaptured() throws Exception {
    CallerContext seen =
        application.call(() -> {
          ThreadContext context = ThreadContext.capture();
          request.enter();
          return contextOfNewThread(context);
        });

    assertThat(seen).isEqualTo(application);
  }

  @Test
  void valuesOfConcurrentTasksDoNotSpreadToTheThreadsThatTheyStart() throws Exception {
    ThreadContext context = application.call(ThreadContext::capture);
    List<FutureTask<CallerContext>> results = new ArrayList<>();
    for (int i = 0; i < 100; i++) {
      results.add(
          start(
              context,
              () -> {
                request.enter();
                return contextOfNewThread(context);
              }));
    }

    for (FutureTask<CallerContext> result : results) {
      assertThat(result.get(1, MINUTES)).isEqualTo(application);
    }
  }

  @Test
  void contextAndInterruptOutlastThreadsThatNeverStart() throws Exception {
    ThreadContext context = application.call(ThreadContext::capture);

    Thread.currentThread().interrupt();
    for (int i = 0; i < 100; i++) {
      var _ = context.daemon("discarded", () -> {});
    }

    assertThat(Thread.interrupted()).isTrue();
    assertThat(contextOfNewThread(context)).isEqualTo(application);
  }

  @Test
  void stalledRefillYieldsAThreadWithoutValuesUntilItEnds() throws Exception {
    CompletableFuture<Void> resumed = new CompletableFuture<>();
    ThreadLocal<Thread> stalling = onLaterCopies(resumed::join);
    ThreadContext context = captureWith(stalling);
    var _ = context.daemon("discarded", () -> {});

    assertThat(request.call(() -> contextOfNewThread(context)))
        .isEqualTo(new CallerContext(null, application.loader()));

    resumed.complete(null);
    await().until(() -> contextOfNewThread(context), application::equals);
    stalling.remove(); // also keeps the thread-local reachable
  }

  @Test
  void taskRunsEvenIfTheSparesCannotBeReplenished() throws Exception {
    ThreadLocal<Thread> failing =
        onLaterCopies(() -> {
          throw new OutOfMemoryError("injected");
        });

    assertThat(contextOfNewThread(captureWith(failing))).isEqualTo(application);
    failing.remove(); // also keeps the thread-local reachable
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

  /** Returns a thread-local that runs an action when a thread other than its value copies it. */
  private static ThreadLocal<Thread> onLaterCopies(Runnable action) {
    return new InheritableThreadLocal<>() {
      @Override
      protected Thread childValue(Thread builder) {
        if (Thread.currentThread() != builder) {
          action.run();
        }
        return builder;
      }
    };
  }

  private ThreadContext captureWith(ThreadLocal<Thread> local) throws Exception {
    return application.call(() -> {
      local.set(Thread.currentThread());
      return ThreadContext.capture();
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
