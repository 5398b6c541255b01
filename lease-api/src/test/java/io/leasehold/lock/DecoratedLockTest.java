package io.leasehold.lock;

import static io.leasehold.lock.SharedPrinter.TTL;
import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.Lease;
import io.leasehold.LeaseProvider;
import io.leasehold.LeaseSettings;
import io.leasehold.memory.InMemoryCluster;
import io.leasehold.servers.Warnings;
import io.leasehold.singleton.Singleton;
import io.leasehold.spring.LeaseLockRegistry;
import io.leasehold.time.VirtualTime;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Locks on decorators that do more than forward {@link Lease#fencingToken()}. */
final class DecoratedLockTest {

  private final VirtualTime time = new VirtualTime();
  private final LeaseProvider leases = InMemoryCluster.onVirtualTime(time).node("n1");
  private final Lease leader = lease("leader");
  private final List<String> calls = new ArrayList<>();

  /** Gives each test its own class of decorator, since a class gets only one warning. */
  private final ClassLoader loader = new ClassLoader(Lease.class.getClassLoader()) {};

  private final Warnings log = Warnings.about(guarded(leader).getClass().getName() + " ");

  @AfterEach
  void closeLog() {
    log.close();
  }

  @Test
  void decoratorThatDoesNotForwardGetsOneWarningAndNoFurtherCall() {
    var unusedFirst = new LeaseLock(guarded(lease("order")));
    assertThat(calls).containsExactly("expireOnClose", "fencingToken");
    var unusedSecond = new LeaseLock(guarded(lease("order")));

    assertThat(log.messages())
        .singleElement()
        .asString()
        .contains("forward that call", "share one lock", "its own owner");
  }

  @Test
  void sharedLockOrSeparateOwnersRestoreTheExclusion() {
    LeaseLock shared = new LeaseLock(guarded(lease("order")));
    Lease other = leases.lease(lease("order").settings().withOwner("other"));

    assertThat(shared.tryLock()).isTrue();
    assertThat(shared.tryLock()).isFalse();
    assertThat(tryLock(guarded(other))).isFalse();
  }

  @Test
  void decoratorThatThrowsBeforeForwardingGetsOneWarning() {
    Function<Lease, OptionalLong> strict =
        lease -> {
          assertThat(lease.remaining()).isPositive();
          return lease.fencingToken();
        };

    assertThat(tryLock(decorate(lease("order-1"), strict))).isTrue();
    assertThat(tryLock(decorate(lease("order-2"), strict))).isTrue();
    assertThat(log.messages()).singleElement().asString().contains("share one lock");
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
    assertThat(calls).doesNotContain("settings");
    assertThat(log.messages()).isEmpty();
  }

  @Test
  void scopesAndSingletonsGetNoWarningAboutLocks() {
    LeaseProvider provider =
        proxy(
            LeaseProvider.class,
            (proxy, method, arguments) -> {
              Object result = method.invoke(leases, arguments);
              return result instanceof Lease lease ? guarded(lease) : result;
            });

    assertThat(LeaseScope.tryAcquire(provider, "order", TTL)).isPresent();
    assertThat(LeaseScope.tryAcquire(provider, "order", TTL)).isEmpty();
    Singleton.builder(provider, leader.settings())
        .timer(time)
        .startAsync(context -> new CompletableFuture<>());

    assertThat(log.messages()).isEmpty();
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
    assertThat(log.messages()).singleElement().asString().contains("several leases");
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
  void decoratorThatReadsAnotherTokenAndForwardsOnlyWhileHeldWarnsAtTheSecondLock() {
    Function<Lease, OptionalLong> token =
        lease -> {
          var _ = leader.fencingToken();
          return lease.checkAlive() ? lease.fencingToken() : OptionalLong.empty();
        };
    assertThat(tryLock(decorate(lease("order"), token))).isTrue();

    var unusedSecond = new LeaseLock(decorate(lease("order"), token));

    assertThat(log.messages()).singleElement().asString().contains("its own owner");
  }

  @Test
  void locksThatAcquireACommonLeaseExcludeEachOtherWithTheOwnersThatTheWarningAdvises() {
    assertThat(tryLock(withAccount("order-1", "first"))).isTrue();

    assertThat(tryLock(withAccount("order-2", "second"))).isFalse();
    assertThat(log.messages())
        .singleElement()
        .asString()
        .contains("its own owner, on every lease that it acquires");
  }

  @Test
  void keysOfARegistryThatAcquireACommonLeaseExcludeEachOtherWithAnOwnerPerKey() {
    LeaseProvider provider =
        proxy(
            LeaseProvider.class,
            (proxy, method, arguments) ->
                arguments != null && arguments[0] instanceof LeaseSettings settings
                    ? withAccount(settings.name(), settings.owner() + "/" + settings.name())
                    : method.invoke(leases, arguments));
    var registry = new LeaseLockRegistry(provider, lease("order-").settings());

    assertThat(registry.obtain("1").tryLock()).isTrue();
    assertThat(registry.obtain("2").tryLock()).isFalse();
    assertThat(log.messages())
        .singleElement()
        .asString()
        .contains("each key of each lock registry");
  }

  /** Returns a handle that acquires the lease "account" before its own. */
  private Lease withAccount(String name, String owner) {
    Lease account = leases.lease(lease("account").settings().withOwner(owner));
    Lease own = leases.lease(lease(name).settings().withOwner(owner));
    return proxy(
        Lease.class,
        (proxy, method, arguments) ->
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
    return leases.lease(LeaseSettings.of(name, "n1", TTL).withAcquireRetries(1));
  }

  private Lease guarded(Lease inner) {
    return decorate(
        inner, lease -> lease.checkAlive() ? lease.fencingToken() : OptionalLong.empty());
  }

  private Lease decorate(Lease inner, Function<Lease, OptionalLong> token) {
    return decorate(inner, token, inner::settings);
  }

  private Lease decorate(
      Lease inner, Function<Lease, OptionalLong> token, Supplier<LeaseSettings> settings) {
    return proxy(
        Lease.class,
        (proxy, method, arguments) -> {
          calls.add(method.getName());
          return switch (method.getName()) {
            case "fencingToken" -> token.apply(inner);
            case "settings" -> settings.get();
            default -> method.invoke(inner, arguments);
          };
        });
  }

  private <T> T proxy(Class<T> type, InvocationHandler handler) {
    return type.cast(Proxy.newProxyInstance(loader, new Class<?>[] {type}, handler));
  }
}
