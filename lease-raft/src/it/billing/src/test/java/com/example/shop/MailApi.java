package com.example.shop;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;

/**
 * An API that takes each idempotency key into effect once. It rejects the address {@code rejected},
 * responds to {@code slow} after 6 s, and fails the first two requests for {@code flaky}.
 */
final class MailApi implements AutoCloseable {

  record Request(String key, String body, int status, Instant time) {

    boolean isTo(String address) {
      return body.contains('"' + address + '@');
    }
  }

  /** Keeps back the responses to an instance, whose requests have already taken effect. */
  record Hold(String instance, List<Request> held, CompletableFuture<Boolean> released) {

    void release() {
      released.complete(true);
    }
  }

  private final HttpServer server =
      HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
  private final ExecutorService threads = Executors.newCachedThreadPool();
  private final List<Request> requests = new CopyOnWriteArrayList<>();
  private final List<Hold> holds = new CopyOnWriteArrayList<>();

  MailApi() throws IOException {
    server.setExecutor(threads);
    server.createContext("/", this::handle);
    server.start();
  }

  String urlFor(String instance) {
    return "http://127.0.0.1:" + server.getAddress().getPort() + "/" + instance;
  }

  Hold hold(String instance) {
    Hold hold = new Hold(instance, new CopyOnWriteArrayList<>(), new CompletableFuture<>());
    holds.add(hold);
    return hold;
  }

  List<Request> requests() {
    return List.copyOf(requests);
  }

  List<Request> requestsTo(String address) {
    return requests.stream().filter(request -> request.isTo(address)).toList();
  }

  /** Returns the keys in the order in which they took effect. */
  List<String> effects() {
    return requests.stream().filter(it -> it.status() == 202).map(Request::key).distinct().toList();
  }

  private synchronized Request receive(String key, String body) {
    Request request = new Request(key, body, 202, Instant.now());
    if (request.isTo("rejected")) {
      request = new Request(key, body, 422, request.time());
    } else if (request.isTo("flaky") && requestsTo("flaky").size() < 2) {
      request = new Request(key, body, 503, request.time());
    }
    requests.add(request);
    return request;
  }

  private void handle(HttpExchange exchange) throws IOException {
    try (exchange) {
      Request request =
          receive(
              exchange.getRequestHeaders().getFirst("Idempotency-Key"),
              new String(exchange.getRequestBody().readAllBytes(), UTF_8));
      if (request.isTo("slow")) {
        new CompletableFuture<Boolean>().completeOnTimeout(true, 6, TimeUnit.SECONDS).join();
      }
      for (Hold hold : holds) {
        if (exchange.getRequestURI().getPath().equals("/" + hold.instance())) {
          hold.held().add(request);
          hold.released().join();
        }
      }
      // A request that met the close of an idle connection would count as a failure.
      exchange.getResponseHeaders().set("Connection", "close");
      exchange.sendResponseHeaders(request.status(), -1);
    }
  }

  @Override
  public void close() {
    holds.forEach(Hold::release);
    server.stop(0);
    threads.shutdown();
  }
}
