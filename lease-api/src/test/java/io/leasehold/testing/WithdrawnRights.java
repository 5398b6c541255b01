package io.leasehold.testing;

import static io.leasehold.testing.Proxies.proxy;

import io.leasehold.Lease;
import io.leasehold.LeaseDeniedException;
import io.leasehold.LeaseProvider;
import io.leasehold.TimedLease;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** Denies the acquires and expiry changes of a provider on demand. Not thread-safe. */
public final class WithdrawnRights {

  public boolean denying;
  public int denials;

  public LeaseProvider on(LeaseProvider provider) {
    return decorate(LeaseProvider.class, provider);
  }

  private <T> T decorate(Class<T> type, Object target) {
    return proxy(
        type,
        (_, method, arguments) -> {
          if (denying && method.getName().matches("acquire|expireAfter")) {
            denials++;
            return CompletableFuture.failedFuture(new LeaseDeniedException("no right"));
          }
          Object result = method.invoke(target, arguments);
          return switch (method.getName()) {
            case "lease" -> decorate(Lease.class, result);
            case "timedLease" -> ((Optional<?>) result).map(it -> decorate(TimedLease.class, it));
            default -> result;
          };
        });
  }
}
