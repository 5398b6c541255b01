package io.leasehold.harness.up;

import io.leasehold.server.HostPort;
import io.leasehold.server.http.Exchange;
import io.leasehold.server.http.HttpPort;
import io.leasehold.server.http.HttpStartException;
import io.leasehold.server.http.Refusal;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServerRequest;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/**
 * Serves the page's static files, its update stream and its actions. The browser contacts no other
 * server. Thread-safe.
 */
final class PageHttp implements HttpPort.Service, AutoCloseable {

  /** Forbids external resources, inline code and framing. */
  private static final String POLICY =
      "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self'; connect-src 'self';"
          + " base-uri 'none'; form-action 'none'; frame-ancestors 'none'";

  /** Allows a report's inline script, but in a sandbox without this page's origin. */
  private static final String POLICY_OF_REPORTS =
      "sandbox allow-scripts; default-src 'none'; script-src 'unsafe-inline'; style-src"
          + " 'unsafe-inline'; img-src data:";

  private final HttpPort port = new HttpPort();
  private final ExecutorService control =
      Executors.newSingleThreadExecutor(Thread.ofPlatform().name("up-control").daemon().factory());
  private final PageAssets assets = PageAssets.load();
  private final PageStreams streams = new PageStreams(port::later);
  private final Overview overview;
  private final PageActions actions;
  private final Reports reports;
  private volatile PageGuard guard = new PageGuard(0);

  private PageHttp(Playground playground, Reports reports) {
    this.reports = reports;
    Waits waits = new Waits();
    this.overview =
        new Overview(
            playground,
            port,
            port::later,
            waits,
            new History(System::currentTimeMillis, playground::isDown),
            new EarlierGrants(playground.ids(), playground.storedLeases()),
            () -> CompletableFuture.supplyAsync(reports::list, control),
            this::changed);
    Load load = new Load(playground, port, port::later);
    this.actions = new PageActions(playground, overview, waits, load, port, control, port::later);
  }

  private void changed() {
    streams.changed(overview);
  }

  /**
   * Starts the server.
   *
   * @throws HttpStartException if the address cannot be bound; the message is one sentence
   */
  static PageHttp start(HostPort at, Playground playground, Reports reports) {
    PageHttp http = new PageHttp(playground, reports);
    http.port.listen(at, http);
    http.guard = new PageGuard(http.port());
    http.port.execute(http.overview::tick);
    return http;
  }

  int port() {
    return port.port();
  }

  @Override
  public void admit(HttpServerRequest request) {
    request
        .response()
        .putHeader("Content-Security-Policy", POLICY)
        .putHeader("X-Content-Type-Options", "nosniff")
        .putHeader("Referrer-Policy", "no-referrer")
        .putHeader("Cross-Origin-Opener-Policy", "same-origin")
        .putHeader("Cross-Origin-Resource-Policy", "same-origin");
    Optional<String> fault =
        guard.fault(
            isChange(request.method()),
            request.getHeader("Host"),
            request.getHeader("Origin"),
            request.getHeader("Sec-Fetch-Site"),
            request.getHeader("Content-Type"));
    if (fault.isPresent()) {
      throw Refusal.invalid(403, "request", fault.get());
    }
  }

  @Override
  public void serve(Exchange exchange) {
    if (!isChange(exchange.method())) {
      show(exchange.path(), exchange);
    } else if (exchange.method().equals(HttpMethod.POST)) {
      change(exchange.path(), exchange);
    } else {
      throw Refusal.invalid(405, "method", "method must be GET or POST");
    }
  }

  private static boolean isChange(HttpMethod method) {
    return !method.equals(HttpMethod.GET);
  }

  private void show(List<String> path, Exchange exchange) {
    String first = path.get(0);
    if (path.size() == 1 && first.equals("stream")) {
      streams.open(exchange, overview);
    } else if (path.size() == 2 && first.equals("reports")) {
      report(path.get(1), exchange);
    } else {
      PageAssets.Asset asset =
          Optional.of(path)
              .filter(names -> names.size() == 1)
              .flatMap(_ -> assets.find(first))
              .orElseThrow(() -> Refusal.invalid(404, "path", "page not found"));
      exchange.answer(200, asset.type(), asset.text());
    }
  }

  private void report(String name, Exchange exchange) {
    exchange.then(
        CompletableFuture.supplyAsync(() -> reports.file(name), control),
        (file, _) -> {
          if (file == null || file.isEmpty()) {
            throw Refusal.invalid(404, "report", "report not found");
          }
          exchange.response().putHeader("Content-Security-Policy", POLICY_OF_REPORTS);
          exchange.answer(file.get(), "text/html; charset=utf-8", () -> {});
        });
  }

  private void change(List<String> path, Exchange exchange) {
    exchange.query();
    if (path.size() == 3 && path.get(0).equals("nodes")) {
      actions.node(exchange, path.get(1), path.get(2));
      return;
    }
    PageActions.Action action = path.size() == 1 ? actions.all().get(path.get(0)) : null;
    if (action == null) {
      throw Refusal.invalid(404, "path", "unknown action");
    }
    action.serve(exchange);
  }

  /** Tells the open pages that their server stops, and stops listening. Idempotent. */
  @Override
  public void close() {
    port.execute(streams::close);
    port.close();
    control.shutdown();
  }
}
