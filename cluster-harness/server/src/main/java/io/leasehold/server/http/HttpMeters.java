package io.leasehold.server.http;

import io.leasehold.LeaseLost;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import java.util.Locale;

/** The meters of the HTTP interface; docs/metrics.md lists them. */
final class HttpMeters {

  private final MeterRegistry registry;

  HttpMeters(MeterRegistry registry) {
    this.registry = registry;
    for (String outcome : new String[] {"granted", "refused", "failed", "cancelled"}) {
      acquires(outcome);
    }
    for (String outcome : new String[] {"alive", "lost", "failed"}) {
      renewals(outcome);
    }
    for (LeaseLost.Reason reason : LeaseLost.Reason.values()) {
      losses(reason);
    }
  }

  void acquireEnded(String outcome) {
    acquires(outcome).increment();
  }

  void renewalEnded(String outcome) {
    renewals(outcome).increment();
  }

  void lost(LeaseLost.Reason reason) {
    losses(reason).increment();
  }

  /** Registers meters of the port's state, which a scrape reads outside the event loop. */
  void bind(Handles handles, EventFeed feed, HttpPort port) {
    FunctionCounter.builder("leasehold.http.rejected", port.rejected(), CountedWarning::count)
        .description("Requests and TLS handshakes rejected because of a limit")
        .register(registry);
    FunctionCounter.builder("leasehold.http.unreadable", port.malformed(), CountedWarning::count)
        .description("Connections closed because of a malformed request")
        .register(registry);
    Gauge.builder("leasehold.http.held", handles, Handles::held)
        .description("Leases currently held by owners on this node")
        .register(registry);
    Gauge.builder("leasehold.http.handles", handles, Handles::size)
        .description("Lease handles that are held or being acquired")
        .register(registry);
    Gauge.builder("leasehold.http.streams", feed, EventFeed::size)
        .description("Open event streams")
        .register(registry);
  }

  private Counter acquires(String outcome) {
    return Counter.builder("leasehold.http.acquires")
        .description("Completed HTTP acquires")
        .tag("outcome", outcome)
        .register(registry);
  }

  private Counter renewals(String outcome) {
    return Counter.builder("leasehold.http.renewals")
        .description("Completed renewals by HTTP callers")
        .tag("outcome", outcome)
        .register(registry);
  }

  private Counter losses(LeaseLost.Reason reason) {
    return Counter.builder("leasehold.http.losses")
        .description("Losses reported to owners on this node")
        .tag("reason", reason.name().toLowerCase(Locale.ROOT).replace('_', '-'))
        .register(registry);
  }
}
