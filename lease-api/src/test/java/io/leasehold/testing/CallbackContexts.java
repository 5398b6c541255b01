package io.leasehold.testing;

import static java.util.concurrent.TimeUnit.MINUTES;

import io.leasehold.Lease;
import io.leasehold.LeaseProvider;
import io.leasehold.LeaseSettings;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;

/** Finds the contexts in which a provider runs dependent stages. */
public final class CallbackContexts {

  /** More than a provider has idle threads. */
  private static final int CALLBACKS = 24;

  private CallbackContexts() {}

  /** Makes calls from a foreign context. Their callbacks block, so that each needs a new thread. */
  public static List<CallerContext> of(LeaseProvider provider) throws Exception {
    Lease lease = provider.lease(LeaseSettings.of("unheld", "a", Duration.ofMinutes(1)));
    CompletableFuture<Void> finished = new CompletableFuture<>();
    try {
      return CallerContext.of("request").call(() -> collect(lease, finished));
    } finally {
      finished.complete(null);
    }
  }

  private static List<CallerContext> collect(Lease lease, CompletableFuture<Void> finished)
      throws Exception {
    Thread caller = Thread.currentThread();
    List<CallerContext> seen = new CopyOnWriteArrayList<>();
    while (seen.size() < CALLBACKS && !finished.isDone()) {
      CompletableFuture<Void> begun = new CompletableFuture<>();
      var _ =
          lease
              .release()
              .thenRun(() -> {
                // A stage that is already complete runs its dependents on the caller's thread.
                if (Thread.currentThread() == caller) {
                  begun.complete(null);
                } else {
                  seen.add(CallerContext.current());
                  begun.complete(null);
                  finished.join();
                }
              });
      begun.get(1, MINUTES);
    }
    return seen;
  }
}
