package io.leasehold.server.run;

import static io.leasehold.testing.Proxies.proxy;

import io.leasehold.LeaseProvider;
import io.leasehold.TimedLease;
import java.time.InstantSource;
import java.util.function.Consumer;

/** Describes each request for a timed lease in one line, for the fixtures of the ticks' claims. */
final class RecordedClaims {

  private RecordedClaims() {}

  /** Returns a provider that forwards every call, and reports those of its timed leases. */
  static LeaseProvider on(LeaseProvider provider, InstantSource clock, Consumer<String> lines) {
    return proxy(
        LeaseProvider.class,
        (_, method, arguments) -> {
          if (!method.getName().equals("timedLease")) {
            return method.invoke(provider, arguments);
          }
          String name = (String) arguments[0];
          String owner = (String) arguments[1];
          Consumer<String> calls =
              call ->
                  lines.accept("%s %s owner=%s %s".formatted(clock.instant(), name, owner, call));
          return provider.timedLease(name, owner).map(lease -> reporting(lease, calls));
        });
  }

  private static TimedLease reporting(TimedLease lease, Consumer<String> calls) {
    return proxy(
        TimedLease.class,
        (_, method, arguments) -> {
          if (method.getDeclaringClass() == TimedLease.class) {
            calls.accept(method.getName() + (arguments == null ? "" : " " + arguments[0]));
          }
          return method.invoke(lease, arguments);
        });
  }
}
