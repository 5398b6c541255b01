package io.leasehold.server.http;

import io.leasehold.server.wire.HealthView;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * The probes and metrics of a member or a remote client. Confined to the event loop, but scrapes on
 * another thread.
 */
record MonitoringRoutes(
    Supplier<CompletionStage<HealthView>> healthCheck,
    PrometheusMeterRegistry registry,
    Executor scraper) {

  private static final String PROMETHEUS = "text/plain; version=0.0.4; charset=utf-8";

  void metrics(Exchange exchange) {
    exchange.query();
    exchange.onSuccess(
        CompletableFuture.supplyAsync(registry::scrape, scraper),
        text -> exchange.answer(200, PROMETHEUS, text));
  }

  /** The readiness probe: 503 if this node cannot serve. */
  void health(Exchange exchange) {
    probe(exchange, HealthView::healthy);
  }

  /** The liveness probe: 503 only if this node needs a restart. */
  void live(Exchange exchange) {
    probe(exchange, health -> !health.needsRestart());
  }

  private void probe(Exchange exchange, Predicate<HealthView> passes) {
    exchange.query();
    exchange.onSuccess(
        healthCheck.get(), health -> exchange.answer(passes.test(health) ? 200 : 503, health));
  }
}
