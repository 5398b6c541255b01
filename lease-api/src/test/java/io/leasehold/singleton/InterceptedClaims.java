package io.leasehold.singleton;

import io.leasehold.LeaseProvider;
import io.leasehold.TimedLease;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;

/** Passes the acquires of a provider's timed leases through a function. Not thread-safe. */
final class InterceptedClaims {

  BiFunction<TimedLease, Duration, CompletionStage<Boolean>> onAcquire = TimedLease::acquire;
  boolean supported = true;

  LeaseProvider on(LeaseProvider provider) {
    return (LeaseProvider)
        Proxy.newProxyInstance(
            getClass().getClassLoader(),
            new Class<?>[] {LeaseProvider.class},
            (proxy, method, arguments) -> {
              if (method.getName().equals("timedLease")) {
                return provider
                    .timedLease((String) arguments[0], (String) arguments[1])
                    .filter(any -> supported)
                    .map(this::intercept);
              }
              try {
                return method.invoke(provider, arguments);
              } catch (InvocationTargetException e) {
                throw e.getCause();
              }
            });
  }

  private TimedLease intercept(TimedLease lease) {
    return new TimedLease() {
      @Override
      public CompletionStage<Boolean> acquire(Duration duration) {
        return onAcquire.apply(lease, duration);
      }

      @Override
      public CompletionStage<Boolean> expireAfter(Duration duration) {
        return lease.expireAfter(duration);
      }

      @Override
      public CompletionStage<Void> release() {
        return lease.release();
      }
    };
  }
}
