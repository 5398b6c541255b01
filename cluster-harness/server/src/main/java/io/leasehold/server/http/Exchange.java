package io.leasehold.server.http;

import io.leasehold.Subscription;
import io.leasehold.server.wire.Wire;
import io.leasehold.store.member.port.admission.WorkBudget;
import io.netty.channel.Channel;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.HttpServerResponse;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletionStage;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** One request and its response. Confined to the event loop. */
public final class Exchange {

  private static final String JSON = "application/json; charset=utf-8";

  private final HttpServerRequest request;
  private final long arrival;
  private final HttpPort port;
  private List<String> path;
  private final Map<String, String> query;
  private final byte[] body;
  private final List<Runnable> disconnectHandlers = new ArrayList<>();
  private boolean disconnected;
  private boolean servedHolder;
  private int steps;
  private final List<Runnable> doneHandlers = new ArrayList<>();
  private @Nullable HttpCaller caller;

  Exchange(
      HttpServerRequest request,
      long arrival,
      HttpPort port,
      List<String> path,
      Map<String, String> query,
      byte[] body) {
    this.request = request;
    this.arrival = arrival;
    this.port = port;
    this.path = path;
    this.query = query;
    this.body = body;
    this.disconnected = request.response().closed();
    request.response().closeHandler(_ -> onDisconnect());
  }

  /** Returns when the request was read, as a unique {@link HttpPort#nanos}. It may start later. */
  long arrival() {
    return arrival;
  }

  public HttpMethod method() {
    return request.method();
  }

  /** Returns the decoded path segments, of which there is at least one. */
  public List<String> path() {
    return path;
  }

  /** Replaces the path by an equivalent one, before the request is served. */
  void routeAs(List<String> segments) {
    path = segments;
  }

  /** Returns the lease name or member id in the path. */
  String name() {
    return path.get(1);
  }

  /** Parses the JSON body, and rejects any field that is not listed. */
  public RequestFields fields(String... known) {
    return RequestFields.of(body, Set.of(known));
  }

  /** Parses a body that may be empty or a form, and accepts any field. */
  RequestFields optionalFields() {
    return RequestFields.ofOptional(body);
  }

  /** Rejects query parameters and fields, for a change that would otherwise ignore them. */
  void requireNoArguments() {
    query();
    optionalFields().only(Set.of());
  }

  /** Returns the query parameters, and rejects any that is not listed. */
  public Map<String, String> query(String... known) {
    Set<String> names = new TreeSet<>(Set.of(known));
    for (String name : query.keySet()) {
      if (!names.contains(name)) {
        throw Refusal.invalid(
            name,
            names.isEmpty()
                ? "this route takes no query parameters; remove them"
                : "unknown query parameter; remove it, or use one of " + names);
      }
    }
    return query;
  }

  String remoteAddress() {
    return String.valueOf(request.remoteAddress());
  }

  String group() {
    return groupOf(request, caller().identity(), caller().hasToken());
  }

  /**
   * Returns the name under which a caller takes turns with others. Behind a proxy, all callers have
   * the same host, so the shared token counts separately.
   */
  static String groupOf(HttpServerRequest request, Optional<String> identity, boolean hasToken) {
    String host = request.remoteAddress() == null ? "" : request.remoteAddress().hostAddress();
    return identity.orElse(hasToken ? "the shared token at " + host : host);
  }

  /** Sets the caller, before the request is routed. */
  void identify(Function<HttpServerRequest, HttpCaller> callers) {
    caller = callers.apply(request);
  }

  HttpCaller caller() {
    return Objects.requireNonNull(caller, "the caller has not been identified");
  }

  /** Returns the caller's identity, if any, and its address. */
  String describeCaller() {
    return caller().identity().map(identity -> identity + " at ").orElse("") + remoteAddress();
  }

  Channel connection() {
    return HttpPort.channelOf(request.connection());
  }

  /** Notes that a holder depends on this connection. Call it before responding. */
  void servesHolder() {
    servedHolder = true;
    port.connections().servesHolder(connection());
  }

  boolean hasServedHolder() {
    return servedHolder;
  }

  /** Closes the connection, and discards unsent data. */
  void abort() {
    HttpPort.abort(connection());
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

  /** Notices a disconnect even if the client has pipelined further requests. */
  void watchForDisconnect() {
    whenDone(DisconnectDetector.readAhead(connection())::close);
  }

  /** Passes a stage's outcome to a handler on the event loop. */
  public <T> void then(
      CompletionStage<T> stage, BiConsumer<@Nullable T, @Nullable Throwable> next) {
    steps++;
    var _ =
        stage.whenComplete(
            (value, failure) -> port.execute(() -> step(() -> next.accept(value, failure))));
  }

  /** Runs a task once no handler of {@link #run} or {@link #then} is running or pending. */
  void whenDone(Runnable task) {
    doneHandlers.add(task);
  }

  /** Runs a handler, and responds with its exception. */
  void run(Runnable handler) {
    steps++;
    step(handler);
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
    send(status, contentType, Buffer.buffer(text));
  }

  void answerJson(Buffer encoded) {
    send(200, JSON, encoded);
  }

  private void send(int status, String contentType, Buffer bytes) {
    if (disconnected || response().ended()) {
      return;
    }
    if (status == 503) {
      response().putHeader("Retry-After", Long.toString(WorkBudget.RETRY_AFTER.toSeconds()));
    }
    Buffer content = method().equals(HttpMethod.HEAD) ? Buffer.buffer() : bytes;
    Subscription unsent = port.unsent().add(connection(), content.length());
    var _ =
        response()
            .setStatusCode(status)
            .putHeader("Content-Type", contentType)
            .putHeader("Content-Length", Integer.toString(bytes.length()))
            .putHeader("Cache-Control", "no-store")
            .end(content)
            .onComplete(_ -> unsent.close());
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
    var _ =
        response()
            .putHeader("Content-Type", contentType)
            .putHeader("Cache-Control", "no-store")
            .sendFile(file.toString())
            .onComplete(_ -> sent.run());
  }

  /** Responds with the error that corresponds to a failure. */
  public void refuse(Throwable failure) {
    Refusal refusal = Refusal.of(failure);
    answer(refusal.status(), refusal.view());
  }

  /** Counts and logs a request beyond a limit, and returns its error. */
  Refusal overLimit(String message) {
    port.rejected().record(describeCaller() + ": " + message);
    return Refusal.unavailable(message);
  }

  /** Sets the {@code Allow} header. */
  public void allow(Set<String> methods) {
    response().putHeader("Allow", String.join(", ", new TreeSet<>(methods)));
  }

  /** Returns the underlying response, for streaming. */
  public HttpServerResponse response() {
    return request.response();
  }

  private void step(Runnable handler) {
    try {
      handler.run();
    } catch (RuntimeException e) {
      refuse(e);
    } finally {
      if (--steps == 0) {
        doneHandlers.forEach(Runnable::run);
        doneHandlers.clear();
      }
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
