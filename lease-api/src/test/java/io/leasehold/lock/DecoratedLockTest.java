package io.leasehold.lock;

import static io.leasehold.lock.SharedPrinter.TTL;
import static io.leasehold.testing.Proxies.proxy;
import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.supplyAsync;
import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.Lease;
import io.leasehold.LeaseProvider;
import io.leasehold.LeaseSettings;
import io.leasehold.Subscription;
import io.leasehold.memory.InMemoryCluster;
import io.leasehold.servers.Warnings;
import io.leasehold.spring.LeaseLockRegistry;
import io.leasehold.time.VirtualTime;
import java.time.Duration;
import java.util.OptionalLong;
import java.util.UUID;
import java.util.function.Function;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Locks on decorators that do more than forward {@link Lease#fencingToken()}. */
final class DecoratedLockTest {

  private final VirtualTime time = new VirtualTime();
  private final LeaseProvider leases = InMemoryCluster.onVirtualTime(time).node("n1");

  /** Unique, because a lock that cannot be identified also excludes those of other tests. */
  private final String owner = UUID.randomUUID().toString();

  private final Lease leader = lease("leader");

  /** The calls that a decorator does not forward to its lease. */
  enum Hides {
    TOKEN_UNLESS_HELD,
    TOKEN_AND_DEADLINE_UNLESS_HELD,
    EVERYTHING_UNLESS_HELD,
    EVERYTHING
  }

  @ParameterizedTest
  @EnumSource
  void locksExcludeEachOtherWithoutAWarning(Hides hides) {
    try (Warnings log = Warnings.about("fencingToken()")) {
      LeaseLock first = new LeaseLock(hiding(hides, lease("order")));
      LeaseLock early = new LeaseLock(hiding(hides, lease("order")));
      assertThat(first.tryLock()).isTrue();
      LeaseLock late = new LeaseLock(hiding(hides, lease("order")));

      assertThat(early.tryLock()).isFalse();
      assertThat(late.tryLock()).isFalse();
      first.unlock();
      assertThat(late.tryLock()).isTrue();
      assertThat(early.tryLock()).isFalse();
      assertThat(log.messages()).isEmpty();
    }
  }

  @ParameterizedTest
  @EnumSource
  void registriesOnTwoDecoratorsExcludeEachOther(Hides hides) {
    LeaseSettings settings = lease("locks/").settings();

    assertThat(new LeaseLockRegistry(provider(hides), settings).obtain("1").tryLock()).isTrue();
    assertThat(new LeaseLockRegistry(provider(hides), settings).obtain("1").tryLock()).isFalse();
    assertThat(new LeaseLockRegistry(provider(hides), settings).obtain("2").tryLock()).isTrue();
  }

  @ParameterizedTest
  @EnumSource
  void lockThatIsNoLongerReachableExcludesOthersUntilItIsLost(Hides hides) {
    assertThat(tryLock(hiding(hides, lease("order")))).isTrue();
    System.gc();
    assertThat(tryLock(hiding(hides, lease("order")))).isFalse();

    var _ = lease("order").release();

    assertThat(tryLock(hiding(hides, lease("order")))).isTrue();
  }

  @ParameterizedTest
  @EnumSource
  void scopesExcludeEachOther(Hides hides) {
    assertThat(LeaseScope.tryAcquire(provider(hides), "order", TTL)).isPresent();
    assertThat(LeaseScope.tryAcquire(provider(hides), "order", TTL)).isEmpty();
  }

  @ParameterizedTest
  @EnumSource
  void builtInLeaseOfAnotherStoreIsNotExcluded(Hides hides) {
    assertThat(tryLock(hiding(hides, lease("order")))).isTrue();

    assertThat(tryLock(inAnotherStore("order"))).isTrue();
  }

  @ParameterizedTest
  @EnumSource(names = {"TOKEN_UNLESS_HELD", "TOKEN_AND_DEADLINE_UNLESS_HELD"})
  void decoratorThatHidesItsTokenStillShowsItsStore(Hides hides) {
    assertThat(tryLock(lease("order"))).isTrue();

    assertThat(tryLock(hiding(hides, inAnotherStore("order")))).isTrue();
    assertThat(tryLock(hiding(hides, lease("invoice")))).isTrue();
    assertThat(tryLock(lease("invoice"))).isFalse();
  }

  @Test
  void decoratorThatHidesAPrefixAndItsDeadlineLocksItsOwnLease() {
    Function<String, Lease> ofTenant =
        tenant -> {
          Lease inner = lease(tenant + "/order");
          return decorate(
              hiding(Hides.TOKEN_AND_DEADLINE_UNLESS_HELD, inner),
              _ -> inner.fencingToken(),
              lease("order")::settings);
        };
    assertThat(tryLock(ofTenant.apply("a"))).isTrue();

    assertThat(tryLock(lease("a/order"))).isFalse();
    assertThat(tryLock(ofTenant.apply("b"))).isTrue();
  }

  @Test
  void decoratorThatThrowsBeforeForwardingExcludes() {
    Function<Lease, OptionalLong> strict =
        lease -> {
          assertThat(lease.checkAlive()).isTrue();
          return lease.fencingToken();
        };

    assertThat(tryLock(decorate(lease("order"), strict))).isTrue();
    assertThat(tryLock(decorate(lease("order"), strict))).isFalse();
  }

  @Test
  void decoratorMayCheckOtherLeasesForwardTwiceAndThrow() {
    Function<Lease, OptionalLong> busy =
        lease -> {
          assertThat(leader.checkAlive()).isFalse();
          var _ = lease.fencingToken();
          return OptionalLong.of(lease.fencingToken().orElseThrow());
        };

    assertThat(tryLock(decorate(lease("order"), busy))).isTrue();
    assertThat(tryLock(lease("order"))).isFalse();
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void decoratorThatReadsAnotherTokenExcludesOnlyItsOwnName(boolean otherFirst) {
    Function<Lease, OptionalLong> token = otherFirst ? this::leaderFirst : this::leaderLast;
    assertThat(tryLock(decorate(lease("order-1"), token))).isTrue();

    assertThat(tryLock(decorate(lease("order-2"), token))).isTrue();
    assertThat(tryLock(leader)).isTrue();
    assertThat(tryLock(decorate(lease("order-1"), token))).isFalse();
    assertThat(tryLock(lease("order-1"))).isFalse();
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void decoratorWhoseSettingsMatchNoLeaseStillExcludes(boolean renames) {
    Supplier<LeaseSettings> shown =
        () -> {
          if (renames) {
            return leader.settings().withName("order");
          }
          throw new UnsupportedOperationException();
        };

    assertThat(tryLock(decorate(lease("x/order"), this::leaderFirst, shown))).isTrue();
    assertThat(tryLock(decorate(lease("x/order"), this::leaderFirst, shown))).isFalse();
  }

  @Test
  void decoratorThatReadsAnotherTokenAndForwardsOnlyWhileHeldExcludes() {
    Function<Lease, OptionalLong> token =
        lease -> {
          var _ = leader.fencingToken();
          return lease.checkAlive() ? lease.fencingToken() : OptionalLong.empty();
        };
    assertThat(tryLock(decorate(lease("order"), token))).isTrue();

    assertThat(tryLock(decorate(lease("order"), token))).isFalse();
  }

  @Test
  void locksThatAcquireACommonLeaseExcludeEachOtherWithAnOwnerEach() {
    assertThat(tryLock(withAccount("order-1", "first"))).isTrue();

    assertThat(tryLock(withAccount("order-2", "second"))).isFalse();
  }

  @Test
  void keysOfARegistryThatAcquireACommonLeaseExcludeEachOtherWithAnOwnerPerKey() {
    LeaseProvider provider =
        proxy(
            LeaseProvider.class,
            (_, method, arguments) ->
                arguments != null && arguments[0] instanceof LeaseSettings settings
                    ? withAccount(settings.name(), settings.owner() + "/" + settings.name())
                    : method.invoke(leases, arguments));
    var registry = new LeaseLockRegistry(provider, lease("order-").settings());

    assertThat(registry.obtain("1").tryLock()).isTrue();
    assertThat(registry.obtain("2").tryLock()).isFalse();
  }

  /** Returns a handle that acquires the lease "account" before its own. */
  private Lease withAccount(String name, String owner) {
    Lease account = leases.lease(lease("account").settings().withOwner(owner));
    Lease own = leases.lease(lease(name).settings().withOwner(owner));
    return proxy(
        Lease.class,
        (_, method, arguments) ->
            switch (method.getName()) {
              case "acquire" ->
                  account
                      .acquire()
                      .thenCompose(held -> held ? own.acquire() : completedFuture(false));
              case "fencingToken" -> {
                var _ = account.fencingToken();
                yield own.fencingToken();
              }
              default -> method.invoke(own, arguments);
            });
  }

  private OptionalLong leaderFirst(Lease lease) {
    var _ = leader.fencingToken();
    return lease.fencingToken();
  }

  private OptionalLong leaderLast(Lease lease) {
    OptionalLong token = lease.fencingToken();
    var _ = leader.fencingToken();
    return token;
  }

  private static boolean tryLock(Lease lease) {
    return new LeaseLock(lease).tryLock();
  }

  private Lease lease(String name) {
    return leases.lease(LeaseSettings.of(name, owner, TTL).withAcquireRetries(1));
  }

  private Lease inAnotherStore(String name) {
    return InMemoryCluster.onVirtualTime(time).node("n1").lease(lease(name).settings());
  }

  private LeaseProvider provider(Hides hides) {
    return proxy(
        LeaseProvider.class,
        (_, method, arguments) -> {
          Object result = method.invoke(leases, arguments);
          return result instanceof Lease lease ? hiding(hides, lease) : result;
        });
  }

  private static Lease hiding(Hides hides, Lease inner) {
    return proxy(
        Lease.class,
        (_, method, arguments) ->
            switch (method.getName()) {
              case "fencingToken" -> {
                if (hides == Hides.EVERYTHING) {
                  yield supplyAsync(inner::fencingToken, Thread::startVirtualThread).join();
                }
                yield inner.checkAlive() ? inner.fencingToken() : OptionalLong.empty();
              }
              case "remaining" ->
                  switch (hides) {
                    case TOKEN_UNLESS_HELD -> inner.remaining();
                    case TOKEN_AND_DEADLINE_UNLESS_HELD, EVERYTHING_UNLESS_HELD ->
                        inner.checkAlive() ? inner.remaining() : Duration.ZERO;
                    case EVERYTHING -> inner.checkAlive() ? TTL : Duration.ZERO;
                  };
              case "onLost" ->
                  hides == Hides.EVERYTHING || hides == Hides.EVERYTHING_UNLESS_HELD
                      ? (Subscription) () -> {}
                      : method.invoke(inner, arguments);
              default -> method.invoke(inner, arguments);
            });
  }

  private Lease decorate(Lease inner, Function<Lease, OptionalLong> token) {
    return decorate(inner, token, inner::settings);
  }

  private Lease decorate(
      Lease inner, Function<Lease, OptionalLong> token, Supplier<LeaseSettings> settings) {
    return proxy(
        Lease.class,
        (_, method, arguments) ->
            switch (method.getName()) {
              case "fencingToken" -> token.apply(inner);
              case "settings" -> settings.get();
              default -> method.invoke(inner, arguments);
            });
  }
}
