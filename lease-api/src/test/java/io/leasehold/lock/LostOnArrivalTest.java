package io.leasehold.lock;

import static io.leasehold.testing.Proxies.proxy;
import static java.util.concurrent.TimeUnit.MINUTES;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.leasehold.Lease;
import io.leasehold.LeaseProvider;
import io.leasehold.LeaseSettings;
import io.leasehold.LeaseUnavailableException;
import java.time.Duration;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A grant that ends before its caller has seen it is not a timeout. */
final class LostOnArrivalTest {

  @AutoClose private final RecipeFixture fixture = new RecipeFixture();
  private final LeaseProvider node = fixture.node("n1");

  @ParameterizedTest
  @CsvSource({"PT0S, acquire", "PT1M, acquire", "PT1M, fencingToken"})
  void scopeWhoseProviderClosesIsUnavailable(Duration maxWait, String closesAfter) {
    LeaseProvider closing =
        proxy(
            LeaseProvider.class,
            (_, method, arguments) ->
                method.getName().equals("lease")
                    ? onceAfter(closesAfter, node.lease((LeaseSettings) arguments[0]), node::close)
                    : method.invoke(node, arguments));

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
