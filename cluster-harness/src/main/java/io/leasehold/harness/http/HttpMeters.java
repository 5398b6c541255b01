package io.leasehold.harness.http;

import io.leasehold.LeaseLost;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import java.util.Locale;

/** The meters of the HTTP interface; lease-raft/docs/METERS.md lists them. */
final class HttpMeters {

  private final MeterRegistry registry;

  HttpMeters(MeterRegistry registry) {
    this.registry = registry;
    for (String outcome : new String[] {"granted", "refused", "failed", "cancelled"}) {
      acquires(outcome);
    }
    for (LeaseLost.Reason reason : LeaseLost.Reason.values()) {
      losses(reason);
    }
  }

  void acquireEnded(String outcome) {
    acquires(outcome).increment();
  }

  void lost(LeaseLost.Reason reason) {
    losses(reason).increment();
  }

  /** Watches what is there now; the registry is read on the loop. */
  void watch(Handles handles, EventFeed feed, UnreadableRequests unreadable) {
    FunctionCounter.builder("leasehold.http.unreadable", unreadable, UnreadableRequests::count)
        .description("Connections that were closed because what they sent was no request")
        .register(registry);
    Gauge.builder("leasehold.http.held", handles, Handles::held)
        .description("Leases that owners on this node hold now")
        .register(registry);
    Gauge.builder("leasehold.http.handles", handles, Handles::size)
        .description("Handles that are kept because they are held or asked for")
        .register(registry);
    Gauge.builder("leasehold.http.streams", feed, EventFeed::size)
        .description("Readers of the event stream")
        .register(registry);
  }

  private Counter acquires(String outcome) {
    return Counter.builder("leasehold.http.acquires")
        .description("Acquires over HTTP that ended")
        .tag("outcome", outcome)
        .register(registry);
  }

  private Counter losses(LeaseLost.Reason reason) {
    return Counter.builder("leasehold.http.losses")
        .description("Losses that owners on this node were told of")
        .tag("reason", reason.name().toLowerCase(Locale.ROOT).replace('_', '-'))
        .register(registry);
  }
}
