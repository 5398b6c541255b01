package io.leasehold.harness.http;

import io.leasehold.harness.wire.Wire;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.HttpServerResponse;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** One request and its response. Confined to the event loop. */
public final class Exchange {

  private static final String JSON = "application/json; charset=utf-8";

  private final HttpServerRequest request;
  private final Executor loop;
  private final List<String> path;
  private final Map<String, String> query;
  private final byte[] body;
  private final List<Runnable> disconnectHandlers = new ArrayList<>();
  private boolean disconnected;

  Exchange(
      HttpServerRequest request,
      Executor loop,
      List<String> path,
      Map<String, String> query,
      byte[] body) {
    this.request = request;
    this.loop = loop;
    this.path = path;
    this.query = query;
    this.body = body;
    this.disconnected = request.response().closed();
    request.response().closeHandler(closed -> onDisconnect());
  }

  public HttpMethod method() {
    return request.method();
  }

  /** Returns the decoded path segments, of which there is at least one. */
  public List<String> path() {
    return path;
  }

  /** Returns the lease name or member id in the path. */
  String name() {
    return path.get(1);
  }

  /** Parses the JSON body, and rejects any field that is not listed. */
  public RequestFields fields(String... known) {
    return RequestFields.of(body, Set.of(known));
  }

  /** Returns the query parameters, and rejects any that is not listed. */
  public Map<String, String> query(String... known) {
    Set<String> names = new TreeSet<>(Set.of(known));
    for (String name : query.keySet()) {
      if (!names.contains(name)) {
        throw Refusal.invalid(
            name,
            names.isEmpty()
                ? "this route takes no query parameters"
                : "unknown query parameter; expected one of " + names);
      }
    }
    return query;
  }

  String remoteAddress() {
    return String.valueOf(request.remoteAddress());
  }

  /** Closes the connection, and discards unsent data. */
  void abort() {
    HttpPort.abort(HttpPort.channelOf(request.connection()));
  }

  boolean isDisconnected() {
    return disconnected;
  }

  /** Runs a task on the event loop if the client disconnects before the response. */
  public void whenGone(Runnable task) {
    if (disconnected) {
      task.run();
    } else {
      disconnectHandlers.add(task);
    }
  }

  /** Passes a stage's outcome to a handler on the event loop. */
  public <T> void then(
      CompletionStage<T> stage, BiConsumer<@Nullable T, @Nullable Throwable> next) {
    var unused =
        stage.whenComplete((value, failure) -> loop.execute(() -> run(next, value, failure)));
  }

  /** Passes a stage's value to a handler on the event loop, or responds with its failure. */
  <T> void onSuccess(CompletionStage<T> stage, Consumer<T> next) {
    then(
        stage,
        (value, failure) -> {
          if (failure != null || value == null) {
            refuse(Refusal.missing(failure));
          } else {
            next.accept(value);
          }
        });
  }

  /** Responds with status 200 and a JSON body. */
  public void answer(Object view) {
    answer(200, view);
  }

  void answer(int status, Object view) {
    answer(status, JSON, Wire.text(view));
  }

  /** Responds with text. For a HEAD request, sends only the headers. */
  public void answer(int status, String contentType, String text) {
    if (disconnected || response().ended()) {
      return;
    }
    Buffer bytes = Buffer.buffer(text);
    var unused =
        response()
            .setStatusCode(status)
            .putHeader("Content-Type", contentType)
            .putHeader("Content-Length", Integer.toString(bytes.length()))
            .putHeader("Cache-Control", "no-store")
            .end(method().equals(HttpMethod.HEAD) ? Buffer.buffer() : bytes);
  }

  /**
   * Responds with the contents of a file.
   *
   * @param sent runs when the transfer has completed or failed
   */
  public void answer(Path file, String contentType, Runnable sent) {
    if (disconnected || response().ended()) {
      sent.run();
      return;
    }
    var unused =
        response()
            .putHeader("Content-Type", contentType)
            .putHeader("Cache-Control", "no-store")
            .sendFile(file.toString())
            .onComplete(done -> sent.run());
  }

  /** Responds with the error that corresponds to a failure. */
  public void refuse(Throwable failure) {
    Refusal refusal = Refusal.of(failure);
    answer(refusal.status(), refusal.view());
  }

  /** Sets the {@code Allow} header. */
  public void allow(Set<String> methods) {
    response().putHeader("Allow", String.join(", ", new TreeSet<>(methods)));
  }

  /** Returns the underlying response, for streaming. */
  public HttpServerResponse response() {
    return request.response();
  }

  private <T> void run(
      BiConsumer<@Nullable T, @Nullable Throwable> next,
      @Nullable T value,
      @Nullable Throwable failure) {
    try {
      next.accept(value, failure);
    } catch (RuntimeException e) {
      refuse(e);
    }
  }

  private void onDisconnect() {
    if (disconnected) {
      return;
    }
    disconnected = true;
    disconnectHandlers.forEach(Runnable::run);
    disconnectHandlers.clear();
  }

  /** Accumulates a request body, and discards it if it exceeds the limit. */
  static final class Body {

    private final int bytesMax;
    private Buffer bytes = Buffer.buffer();
    private long length;

    Body(int bytesMax) {
      this.bytesMax = bytesMax;
    }

    void add(Buffer part) {
      length += part.length();
      bytes = length <= bytesMax ? bytes.appendBuffer(part) : Buffer.buffer();
    }

    long length() {
      return length;
    }

    byte[] bytes() {
      if (length > bytesMax) {
        throw Refusal.invalid(413, "body", "body must have at most " + bytesMax + " bytes");
      }
      return bytes.getBytes();
    }
  }
}
