package io.leasehold.singleton;

import static io.leasehold.testing.Proxies.proxy;
import static java.time.Duration.ofDays;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofMinutes;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import java.lang.reflect.InvocationHandler;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The sleep of our context, and the default one of an application's wrapper. */
@ParameterizedClass
@ValueSource(booleans = {false, true})
final class ContextSleepTest extends JobTestBase {

  private final Singleton singleton = start(builder("a"));
  private final SingletonContext run = job.last().context;
  private final SingletonContext context;

  ContextSleepTest(boolean wrapped) {
    InvocationHandler wrapper =
        (self, method, values) ->
            method.isDefault()
                ? InvocationHandler.invokeDefault(self, method, values)
                : method.invoke(run, values);
    context = wrapped ? proxy(SingletonContext.class, wrapper) : run;
  }

  @Test
  void lastsForItsDuration() throws Exception {
    long start = System.nanoTime();
    context.sleep(ofMillis(50));
    context.sleep(ofDays(-1));

    assertThat(Duration.ofNanos(System.nanoTime() - start)).isGreaterThanOrEqualTo(ofMillis(50));
  }

  @Test
  void returnsAtTheBeginningOfTheGrace() {
    CompletableFuture<Void> woke = new CompletableFuture<>();
    Thread sleeper =
        Thread.ofPlatform()
            .daemon()
            .start(() -> {
              try {
                context.sleep(Duration.ofSeconds(Long.MAX_VALUE));
                woke.complete(null);
              } catch (InterruptedException e) {
                woke.completeExceptionally(e);
              }
            });
    await().until(() -> sleeper.getState() == Thread.State.TIMED_WAITING);

    var _ = singleton.stop();

    assertThat(woke).succeedsWithin(ofMinutes(1));
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1})
  void throwsTheInterruptOfACancellation(int earlierSleeps) throws Exception {
    var _ = singleton.stop();
    for (int i = 0; i < earlierSleeps; i++) {
      context.sleep(ofDays(1));
    }
    Thread.currentThread().interrupt();

    assertThatThrownBy(() -> context.sleep(ofDays(1))).isInstanceOf(InterruptedException.class);
  }

  @Test
  void pausesBrieflyAfterTheCancellation() throws Exception {
    var _ = singleton.stop();
    context.sleep(ofDays(1));
    long start = System.nanoTime();

    context.sleep(ofDays(1));

    assertThat(Duration.ofNanos(System.nanoTime() - start)).isGreaterThanOrEqualTo(ofMillis(100));
  }

  @Test
  void throwsForAnyOtherInterrupt() {
    Thread.currentThread().interrupt();

    assertThatThrownBy(() -> context.sleep(ofDays(1))).isInstanceOf(InterruptedException.class);
  }
}
