package io.leasehold.lock;

import static io.leasehold.testing.Proxies.proxy;
import static java.util.concurrent.TimeUnit.MINUTES;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.leasehold.Lease;
import io.leasehold.LeaseProvider;
import io.leasehold.LeaseSettings;
import io.leasehold.LeaseUnavailableException;
import io.leasehold.spring.FencedLock;
import io.leasehold.spring.LeaseLockRegistry;
import java.time.Duration;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.dao.CannotAcquireLockException;

/** A grant that ends before its caller has seen it is not a timeout. */
final class LostOnArrivalTest {

  @AutoClose private final RecipeFixture fixture = new RecipeFixture();
  private final LeaseProvider node = fixture.node("n1");

  @ParameterizedTest
  @CsvSource({"PT0S, acquire", "PT1M, acquire", "PT1M, fencingToken"})
  void scopeWhoseProviderClosesIsUnavailable(Duration maxWait, String closesAfter) {
    LeaseProvider closing = decorated(lease -> onceAfter(closesAfter, lease, node::close));

    assertThatThrownBy(() -> LeaseScope.acquire(closing, "printer", RecipeFixture.TTL, maxWait))
        .isInstanceOf(LeaseUnavailableException.class);
  }

  @Test
  void timedLockWhoseProviderClosesIsUnavailable() {
    LeaseLock lock = new LeaseLock(onceAfter("acquire", printer(), node::close));

    assertThatThrownBy(() -> lock.tryLock(1, MINUTES))
        .isInstanceOf(LeaseUnavailableException.class);
  }

  @Test
  void timedLockAcquiresAgain() throws Exception {
    Lease lease = printer();
    LeaseLock lock = new LeaseLock(onceAfter("acquire", lease, lease::release));

    assertThat(lock.tryLock(1, MINUTES)).isTrue();
    assertThat(lock.checkAlive()).isTrue();
  }

  @ParameterizedTest
  @ValueSource(longs = {1, Long.MAX_VALUE})
  void registryLockAcquiresAgain(long minutes) throws Exception {
    FencedLock lock = registryLock(lease -> onceAfter("acquire", lease, lease::release));

    assertThat(lock.tryLock(minutes, MINUTES)).isTrue();
    assertThat(lock.checkAlive()).isTrue();
  }

  @Test
  void singleAttemptIsNotRepeated() {
    UnaryOperator<Lease> losing = lease -> onceAfter("acquire", lease, lease::release);

    assertThat(new LeaseLock(losing.apply(printer())).tryLock()).isFalse();
    assertThat(registryLock(losing).tryLock()).isFalse();
    assertThat(new LeaseLock(printer()).tryLock()).isTrue();
  }

  @Test
  void registryLockWhoseProviderClosesIsUnavailable() {
    FencedLock lock = registryLock(lease -> onceAfter("acquire", lease, node::close));

    assertThatThrownBy(lock::lock)
        .isInstanceOf(CannotAcquireLockException.class)
        .hasCauseInstanceOf(LeaseUnavailableException.class);
  }

  private FencedLock registryLock(UnaryOperator<Lease> decorator) {
    return new LeaseLockRegistry(decorated(decorator), RecipeFixture.settings("printer"))
        .obtain("");
  }

  private LeaseProvider decorated(UnaryOperator<Lease> decorator) {
    return proxy(
        LeaseProvider.class,
        (_, method, arguments) ->
            method.getName().equals("lease")
                ? decorator.apply(node.lease((LeaseSettings) arguments[0]))
                : method.invoke(node, arguments));
  }

  private Lease printer() {
    return node.lease(RecipeFixture.settings("printer"));
  }

  /** Runs an action after the first call of a method that leaves the lease held. */
  private static Lease onceAfter(String methodName, Lease lease, Runnable action) {
    boolean[] ran = {false};
    return proxy(
        Lease.class,
        (_, method, arguments) -> {
          Object result = method.invoke(lease, arguments);
          if (!ran[0] && method.getName().equals(methodName) && lease.checkAlive()) {
            ran[0] = true;
            action.run();
          }
          return result;
        });
  }
}
