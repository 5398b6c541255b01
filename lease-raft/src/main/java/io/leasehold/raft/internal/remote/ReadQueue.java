package io.leasehold.raft.internal.remote;

import io.leasehold.LeaseDeniedException;
import io.leasehold.internal.text.DurationText;
import io.leasehold.internal.text.Quoted;
import io.leasehold.raft.internal.runtime.ClientRuntime;
import io.leasehold.raft.internal.transport.Transport;
import io.leasehold.store.protocol.ProposeException;
import io.leasehold.store.protocol.proto.ClientProtos.Failure;
import io.leasehold.store.protocol.proto.ClientProtos.Read;
import io.leasehold.store.protocol.proto.ClientProtos.Request;
import io.leasehold.store.protocol.proto.ClientProtos.Response;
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
 *
 * <p>To save a round trip, a read is sent <i>early</i>, right behind its barrier's batch. That
 * response counts only if it has at least the barrier's index (correctness.md, P19).
 */
final class ReadQueue {

  /** No read is sent while unanswered ones may return this many rows, as 100 small reads do. */
  private static final int ROWS_IN_FLIGHT_MAX = 1_000;

  private static final int ROWS_PER_READ_MIN = 10;

  /**
   * The limit on identical queries in flight. Further ones wait, and then share one request. A
   * member runs a client's queries in sequence, so the callers of a busy lock would otherwise queue
   * faster than a slow member responds.
   */
  private static final int EQUAL_IN_FLIGHT_MAX = 2;

  /**
   * How often the timeout of a checkpoint's read restarts while other such reads get responses.
   * Thousands of jobs read theirs at once, and over a slow link that takes more than one timeout.
   */
  private static final int RESTARTS_MAX = 5;

  private final ClientRuntime runtime;
  private final MemberSelector selector;
  private final FailoverBudget budget;
  private final Subscriptions subscriptions;
  private final Duration timeout;
  private final Map<Object, Set<PendingRead<?>>> unsent = new LinkedHashMap<>();
  private final Map<Object, Integer> inFlight = new HashMap<>();
  private int rowsInFlight;
  private long checkpointsRead;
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
   * Returns a stage that completes on the strand. It fails with {@link ProposeException}, with
   * {@link LeaseDeniedException}, or as the barrier does.
   */
  <T> CompletionStage<T> submit(
      Transport.Barrier barrier, Read.Builder query, Function<Response, T> decode) {
    PendingRead<T> read = new PendingRead<>(query, decode);
    runtime.run(() -> read.start(barrier));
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
    PendingRead<?> first = equal.getFirst();
    long index =
        equal.stream()
            .mapToLong(read -> read.query.getIndex())
            .reduce(subscriptions.seenIndex(), Math::max);
    boolean early = equal.stream().anyMatch(read -> !read.barrierIndex.isDone());
    for (PendingRead<?> read : equal) {
      read.query.setIndex(index);
      read.verifyLater();
    }
    rowsInFlight += first.rows;
    inFlight.merge(first.key, 1, Integer::sum);
    member.send(
        Request.newBuilder().setRead(first.query.setAfterProposal(early)),
        response -> {
          equal.forEach(read -> read.onResponse(member, response, early));
          rowsInFlight -= first.rows;
          inFlight.computeIfPresent(first.key, (_, count) -> count == 1 ? null : count - 1);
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

    /** Completes on the strand, and never if the barrier fails. */
    private final CompletableFuture<Long> barrierIndex = new CompletableFuture<>();

    private final Read.Builder query;
    private final Function<Response, T> decode;
    private final int rows;

    /**
     * Equal for reads that can share a request. It holds the query's bytes, because a message's
     * {@code hashCode} first builds the descriptors of the whole protocol.
     */
    private final Object key;

    private Timer.Cancellable expiry = () -> {};
    private Timer.Cancellable slow = () -> {};
    private boolean sendsEarly;

    PendingRead(Read.Builder query, Function<Response, T> decode) {
      this.query = query;
      this.decode = decode;
      this.key =
          query.hasClaims() || query.getQueryCase() == Read.QueryCase.QUERY_NOT_SET
              ? new Object()
              : query.build().toByteString();
      this.rows =
          Math.max(
              ROWS_PER_READ_MIN,
              query.getPage().getLimit()
                  + query.getClaims().getLimit()
                  + query.getCheckpointPage().getLimit());
    }

    void start(Transport.Barrier barrier) {
      runtime.continueWith(barrier.index(), this::onBarrier);
      runtime.continueWith(barrier.sent(), (_, _) -> sendEarly());
    }

    private void sendEarly() {
      if (!barrierIndex.isDone() && !result.isDone() && selector.current() != null) {
        sendsEarly = true;
        enqueue();
        // In a later task, which follows the batch and the other reads that it releases.
        runtime.run(ReadQueue.this::flush);
      }
    }

    private void onBarrier(@Nullable Long index, @Nullable Throwable failure) {
      if (index == null) {
        fail(Objects.requireNonNull(failure));
      } else if (stopReason != null) {
        fail(stopReason);
      } else if (!result.isDone()) {
        query.setIndex(index);
        startTimeout(query.hasFindCheckpoint() ? RESTARTS_MAX : 0);
        barrierIndex.complete(index);
        if (!sendsEarly) {
          enqueue();
        }
        flush();
      }
    }

    private void startTimeout(int restarts) {
      long readBefore = checkpointsRead;
      expiry =
          runtime.after(
              timeout,
              () -> {
                if (restarts > 0 && checkpointsRead > readBefore) {
                  startTimeout(restarts - 1);
                } else {
                  timedOut();
                }
              });
    }

    private void enqueue() {
      if (!result.isDone()) {
        unsent.computeIfAbsent(key, _ -> new LinkedHashSet<>()).add(this);
      }
    }

    private void verifyLater() {
      slow =
          runtime.after(
              budget.retryPause(),
              () -> {
                if (barrierIndex.isDone()) {
                  selector.verify(query.getIndex());
                }
                verifyLater();
              });
    }

    private void onResponse(MemberStream member, Response response, boolean early) {
      slow.cancel();
      if (!response.hasFailure()) {
        T value = decode.apply(response);
        long readIndex =
            Math.max(response.getLeases().getIndex(), response.getCheckpoints().getIndex());
        subscriptions.observed(readIndex);
        var _ =
            barrierIndex.thenAccept(index -> {
              // The next stream may lead to a recreated cluster, whose log has other indexes.
              if (early && (readIndex < index || member.isClosed())) {
                enqueue();
              } else {
                expiry.cancel();
                checkpointsRead += query.hasFindCheckpoint() ? 1 : 0;
                result.complete(value);
              }
            });
      } else if (response.getFailure().getCode() == Failure.Code.DENIED) {
        expiry.cancel();
        result.completeExceptionally(
            new LeaseDeniedException(Quoted.line(response.getFailure().getMessage())));
      } else if (early && response.getFailure().getCode() == Failure.Code.UNAVAILABLE) {
        var _ = barrierIndex.thenRun(this::enqueue);
      } else if (!member.isClosed()) {
        selector.verify(query.getIndex());
        fail(Quoted.line(response.getFailure().getMessage()));
      } else {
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
      fail(new ProposeException(why, true, null));
    }

    private void fail(Throwable failure) {
      expiry.cancel();
      slow.cancel();
      unsent.computeIfPresent(
          key, (_, equal) -> equal.remove(this) && equal.isEmpty() ? null : equal);
      result.completeExceptionally(failure);
    }
  }
}
