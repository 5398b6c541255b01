package io.leasehold.harness.chaos.workload;

import io.leasehold.harness.check.history.Handle;
import io.leasehold.harness.check.history.HistoryEvent.Invoke;
import io.leasehold.harness.check.history.HistoryEvent.Return;
import java.time.Duration;
import java.util.Map;
import java.util.UUID;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/**
 * An HTTP acquire with a {@code requestId}, over a network that duplicates requests and drops
 * responses. The history has one call for the whole acquire. Each request whose response the holder
 * does not get may have had a grant of its own, and is a further call with an unknown outcome.
 * Confined to the workload's timer.
 */
final class RepeatedAcquire {

  private static final int FAILURES_MAX = 3;

  /** Sends an acquire request, and passes on either its response or its failure. */
  interface Sender {
    void send(
        Map<String, String> body,
        Duration wait,
        Consumer<JsonNode> onResponse,
        Consumer<Throwable> onFailure);
  }

  private final Handle handle;
  private final Duration ttl;
  private final Recorder recorder;
  private final Mix mix;
  private final Sender sender;
  private final String requestId = UUID.randomUUID().toString();
  private int failures;

  RepeatedAcquire(Handle handle, Duration ttl, Recorder recorder, Mix mix, Sender sender) {
    this.handle = handle;
    this.ttl = ttl;
    this.recorder = recorder;
    this.mix = mix;
    this.sender = sender;
  }

  /**
   * @param onEnd receives the send time of the last request, and its response if that is a grant
   */
  void start(BiConsumer<Long, @Nullable JsonNode> onEnd) {
    Duration wait = mix.waitOverHttp(ttl);
    long began = recorder.now();
    long call = recorder.nextCall();
    recorder.write(Invoke.acquire(began, call, handle, ttl.toNanos(), wait.toNanos()));
    request(
        began + wait.toNanos(),
        (sent, grant) -> {
          // A denial is not checked, because this owner's own earlier request may be its cause.
          recorder.write(grant == null ? unknown(call) : granted(call, grant));
          onEnd.accept(sent, grant);
        });
  }

  private void request(long waitEnd, BiConsumer<Long, @Nullable JsonNode> onEnd) {
    long sent = recorder.now();
    Duration wait = Duration.ofNanos(Math.max(0, Math.min(waitEnd - sent, ttl.toNanos() / 3)));
    if (mix.oneOf(4) == 0) {
      duplicate(wait, 0);
    }
    boolean dropped = mix.oneOf(5) == 0;
    Runnable unanswered =
        () -> {
          recordPossibleGrant(sent, wait);
          if (++failures < FAILURES_MAX) {
            request(waitEnd, onEnd);
          } else {
            onEnd.accept(sent, null);
          }
        };
    sender.send(
        body(wait),
        wait,
        response -> {
          if (dropped) {
            unanswered.run();
          } else if (response.required("acquired").asBoolean()) {
            onEnd.accept(sent, response);
          } else if (response.required("queued").asBoolean()) {
            request(waitEnd, onEnd);
          } else {
            onEnd.accept(sent, null);
          }
        },
        _ -> unanswered.run());
  }

  private void recordPossibleGrant(long sent, Duration wait) {
    long call = recorder.nextCall();
    recorder.write(Invoke.acquire(sent, call, handle, ttl.toNanos(), wait.toNanos()));
    recorder.write(unknown(call));
  }

  /**
   * Sends a copy of the request.
   *
   * @param endedToken the token of this acquire's released grant, or 0. A response with that token
   *     violates the checker's rule S3
   */
  void duplicate(Duration wait, long endedToken) {
    long call = recorder.nextCall();
    recorder.write(Invoke.acquire(recorder.now(), call, handle, ttl.toNanos(), wait.toNanos()));
    sender.send(
        body(wait),
        wait,
        response ->
            recorder.write(
                endedToken != 0 && response.path("fencingToken").asLong() == endedToken
                    ? granted(call, response)
                    : unknown(call)),
        _ -> recorder.write(unknown(call)));
  }

  private Map<String, String> body(Duration wait) {
    return Map.of(
        "owner",
        handle.owner(),
        "ttl",
        ttl.toMillis() + "ms",
        "wait",
        wait.toMillis() + "ms",
        "renewal",
        "caller",
        "requestId",
        requestId);
  }

  private Return granted(long call, JsonNode grant) {
    return Return.granted(recorder.now(), call, grant.required("fencingToken").asLong());
  }

  private Return unknown(long call) {
    return Return.failed(recorder.now(), call, false, "a copy of the request may have had a grant");
  }
}
