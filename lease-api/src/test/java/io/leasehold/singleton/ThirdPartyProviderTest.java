package io.leasehold.singleton;

import static io.leasehold.testing.Proxies.proxy;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.Lease;
import io.leasehold.LeaseProvider;
import io.leasehold.LeaseSettings;
import io.leasehold.Subscription;
import io.leasehold.testing.ForwardingProvider;
import io.leasehold.time.Timer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A provider that knows only the contract, and so waits for the longest requested TTL. */
final class ThirdPartyProviderTest extends JobTestBase {

  private final List<Duration> requested = new ArrayList<>();
  private final List<Supplier<? extends CompletionStage<?>>> actions = new ArrayList<>();

  private final LeaseProvider provider =
      new ForwardingProvider(cluster.node("a")) {
        @Override
        public Lease lease(LeaseSettings settings) {
          requested.add(settings.ttl());
          return unidentifiable(super.lease(settings));
        }

        @Override
        public Subscription beforeClose(Supplier<? extends CompletionStage<?>> stop) {
          actions.add(stop);
          return () -> actions.remove(stop);
        }

        @Override
        public void close() {
          List.copyOf(actions)
              .forEach(stop -> {
                var _ = stop.get();
              });
          var _ = time.schedule(Collections.max(requested), () -> cluster.crash("a"));
        }
      };

  /** Forwards none of the calls by which a recipe finds a built-in provider behind a wrapper. */
  private static Lease unidentifiable(Lease lease) {
    AtomicBoolean acquired = new AtomicBoolean();
    Subscription none = () -> {};
    return proxy(
        Lease.class,
        (_, method, values) ->
            switch (method.getName()) {
              case "fencingToken" -> acquired.get() ? lease.fencingToken() : OptionalLong.empty();
              case "remaining" -> acquired.get() ? lease.remaining() : Duration.ZERO;
              case "onLost" -> none;
              case "acquire" -> {
                acquired.set(true);
                yield method.invoke(lease, values);
              }
              default -> method.invoke(lease, values);
            });
  }

  private Singleton.Builder builder() {
    Timer seemsReal = (delay, action) -> time.schedule(delay, action);
    return Singleton.builder(provider, LeaseSettings.of(name, "a", ttl))
        .timer(seemsReal)
        .clock(() -> origin.plusNanos(time.nanos()));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void closeWaitsForTheTtlAndTheGrace(boolean scheduled) {
    Singleton singleton = start(scheduled ? builder().every(ofMinutes(1)) : builder());

    provider.close();
    time.advance(ofSeconds(19));
    boolean held = job.last().context.isHeld();
    job.last().end();

    assertThat(held).isTrue();
    assertThat(Collections.max(requested)).isEqualTo(ofSeconds(30));
    assertThat(singleton.shutdown()).isCompleted();
  }

  @Test
  void recipeWithoutAGraceRequestsOneHandle() {
    Singleton singleton = start(builder().shutdownGrace(Duration.ZERO));
    job.last().end();

    assertThat(singleton.shutdown()).isCompleted();
    assertThat(requested).containsExactly(ttl);
  }
}
