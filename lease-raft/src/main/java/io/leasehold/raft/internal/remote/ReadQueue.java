package io.leasehold.raft.internal.remote;

import io.leasehold.LeaseDeniedException;
import io.leasehold.raft.internal.runtime.ClientRuntime;
import io.leasehold.store.ProposeException;
import io.leasehold.store.codec.proto.ClientProtos.Failure;
import io.leasehold.store.codec.proto.ClientProtos.Read;
import io.leasehold.store.codec.proto.ClientProtos.Request;
import io.leasehold.store.codec.proto.ClientProtos.Response;
import io.leasehold.text.Quoted;
import io.leasehold.time.DurationText;
import io.leasehold.time.Timer;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Sends reads a few at a time, so that their responses neither exceed the member's backlog limit
 * nor delay renewals. A read is repeated on the next stream until it times out. Confined to the
 * strand, except for {@link #submit}.
 */
final class ReadQueue {

  /** The rows that unanswered reads may return: two pages, or 100 small reads. */
  private static final int ROWS_IN_FLIGHT_MAX = 1_000;

  private static final int ROWS_PER_READ_MIN = 10;

  /**
   * The limit on identical queries in flight. Further ones wait, and then share one request. A
   * member runs a client's queries one at a time, so the callers of a busy lock would otherwise
   * queue faster than a slow member responds.
   */
  private static final int EQUAL_IN_FLIGHT_MAX = 2;

  private final ClientRuntime runtime;
  private final MemberSelector selector;
  private final FailoverBudget budget;
  private final Subscriptions subscriptions;
  private final Duration timeout;
  private final Map<Object, Set<PendingRead<?>>> unsent = new LinkedHashMap<>();
  private final Map<Object, Integer> inFlight = new HashMap<>();
  private int rowsInFlight;
  private @Nullable String stopReason;

  ReadQueue(
      ClientRuntime runtime,
      MemberSelector selector,
      FailoverBudget budget,
      Subscriptions subscriptions,
      Duration timeout) {
    this.runtime = runtime;
    this.selector = selector;
    this.budget = budget;
    this.subscriptions = subscriptions;
    this.timeout = timeout;
  }

  /**
   * Returns a stage that completes on the strand, or fails with {@link ProposeException} or {@link
   * LeaseDeniedException}.
   */
  <T> CompletionStage<T> submit(Read.Builder query, Function<Response, T> decode) {
    PendingRead<T> read = new PendingRead<>(query, decode);
    runtime.run(read::start);
    return read.result;
  }

  void flush() {
    MemberStream member = selector.current();
    while (member != null && !member.isClosed() && rowsInFlight < ROWS_IN_FLIGHT_MAX) {
      Optional<Object> next =
          unsent.keySet().stream()
              .filter(key -> inFlight.getOrDefault(key, 0) < EQUAL_IN_FLIGHT_MAX)
              .findFirst();
      if (next.isEmpty()) {
        return;
      }
      send(member, List.copyOf(Objects.requireNonNull(unsent.remove(next.get()))));
    }
  }

  /**
   * Sends one request for several identical reads. Its response is valid for all of them, because
   * it is sent after all were submitted and asks for the highest of their log indexes.
   */
  private void send(MemberStream member, List<PendingRead<?>> equal) {
    PendingRead<?> first = equal.get(0);
    long index =
        equal.stream()
            .mapToLong(read -> read.query.getIndex())
            .reduce(subscriptions.seenIndex(), Math::max);
    for (PendingRead<?> read : equal) {
      read.query.setIndex(index);
      read.verifyLater();
    }
    rowsInFlight += first.rows;
    inFlight.merge(first.key, 1, Integer::sum);
    member.send(
        Request.newBuilder().setRead(first.query),
        response -> {
          equal.forEach(read -> read.onResponse(member, response));
          rowsInFlight -= first.rows;
          inFlight.computeIfPresent(first.key, (key, count) -> count == 1 ? null : count - 1);
          flush();
        });
  }

  /** Fails all reads. Call after the stream has been closed. */
  void stop(String why) {
    stopReason = why;
    unsent.values().stream().flatMap(Set::stream).toList().forEach(read -> read.fail(why));
  }

  private final class PendingRead<T> {
    final CompletableFuture<T> result = new CompletableFuture<>();
    private final Read.Builder query;
    private final Function<Response, T> decode;
    private final int rows;

    /** Equal for reads that can share a request. */
    private final Object key;

    private Timer.Cancellable expiry = () -> {};
    private Timer.Cancellable slow = () -> {};

    PendingRead(Read.Builder query, Function<Response, T> decode) {
      this.query = query;
      this.decode = decode;
      this.key =
          query.hasFind() || query.hasPage() ? query.clone().clearIndex().build() : new Object();
      this.rows =
          Math.max(ROWS_PER_READ_MIN, query.getPage().getLimit() + query.getClaims().getLimit());
    }

    void start() {
      if (stopReason != null) {
        fail(stopReason);
        return;
      }
      expiry = runtime.after(timeout, this::timedOut);
      enqueue();
      flush();
    }

    private void enqueue() {
      unsent.computeIfAbsent(key, absent -> new LinkedHashSet<>()).add(this);
    }

    private void verifyLater() {
      slow =
          runtime.after(
              budget.retryPause(),
              () -> {
                selector.verify(query.getIndex());
                verifyLater();
              });
    }

    private void onResponse(MemberStream member, Response response) {
      slow.cancel();
      if (!response.hasFailure()) {
        T value = decode.apply(response);
        subscriptions.observed(response.getLeases().getIndex());
        expiry.cancel();
        result.complete(value);
      } else if (response.getFailure().getCode() == Failure.Code.DENIED) {
        expiry.cancel();
        result.completeExceptionally(
            new LeaseDeniedException(Quoted.line(response.getFailure().getMessage())));
      } else if (!member.isClosed()) {
        selector.verify(query.getIndex());
        fail(Quoted.line(response.getFailure().getMessage()));
      } else if (!result.isDone()) {
        enqueue();
      }
    }

    private void timedOut() {
      fail(
          "no response within %s: %s"
              .formatted(
                  DurationText.of(timeout),
                  selector
                      .status()
                      .problem()
                      .orElse("the member is slow or behind the leader; try again")));
    }

    void fail(String why) {
      expiry.cancel();
      slow.cancel();
      unsent.computeIfPresent(
          key, (same, equal) -> equal.remove(this) && equal.isEmpty() ? null : equal);
      result.completeExceptionally(new ProposeException(why, true, null));
    }
  }
}
