package io.leasehold.raft.internal.remote;

import io.leasehold.LeaseDeniedException;
import io.leasehold.internal.text.DurationText;
import io.leasehold.internal.text.Quoted;
import io.leasehold.raft.internal.runtime.ClientRuntime;
import io.leasehold.raft.internal.transport.Transport;
import io.leasehold.store.protocol.ClientProtocol;
import io.leasehold.store.protocol.ProposeException;
import io.leasehold.store.protocol.proto.ClientProtos.Failure;
import io.leasehold.store.protocol.proto.ClientProtos.LookupResults;
import io.leasehold.store.protocol.proto.ClientProtos.Read;
import io.leasehold.store.protocol.proto.ClientProtos.Request;
import io.leasehold.store.protocol.proto.ClientProtos.Response;
import io.leasehold.time.Timer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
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
 * response counts only if it has at least the barrier's index (correctness.md, P19). Lookups that
 * are ready together share a request, which can also ask the member to confirm an unlogged barrier.
 */
final class ReadQueue {

  /** No read is sent while unanswered ones may return this many rows, as 100 small reads do. */
  private static final int ROWS_IN_FLIGHT_MAX = 1_000;

  private static final int ROWS_PER_READ_MIN = 10;

  /** The size of a request's lookups, which leaves room for their tags and the other fields. */
  private static final int LOOKUP_BYTES_MAX = ClientProtocol.SMALL_REQUEST_BYTES_MAX - 256;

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
    PendingRead<T> read = new PendingRead<>(barrier, query.build(), decode);
    runtime.run(read::start);
    return read.result;
  }

  void flush() {
    MemberStream member = selector.current();
    while (member != null && !member.isClosed() && rowsInFlight < ROWS_IN_FLIGHT_MAX) {
      List<List<PendingRead<?>>> queries = takeNext(member.servesLookups());
      if (queries.isEmpty()) {
        return;
      }
      send(member, queries);
    }
  }

  /** Removes the next query's identical reads, and with a lookup also those of further lookups. */
  private List<List<PendingRead<?>>> takeNext(boolean combines) {
    List<List<PendingRead<?>>> queries = new ArrayList<>();
    int bytes = 0;
    for (var each = unsent.entrySet().iterator(); each.hasNext(); ) {
      var next = each.next();
      if (inFlight.getOrDefault(next.getKey(), 0) >= EQUAL_IN_FLIGHT_MAX) {
        continue;
      }
      Read query = next.getValue().iterator().next().query;
      boolean shares = combines && ClientProtocol.isLookup(query);
      bytes += query.getSerializedSize();
      if (!queries.isEmpty() && (!shares || bytes > LOOKUP_BYTES_MAX)) {
        break;
      }
      queries.add(List.copyOf(next.getValue()));
      each.remove();
      if (!shares || queries.size() == ClientProtocol.LOOKUPS_MAX) {
        break;
      }
    }
    return queries;
  }

  /**
   * Sends one request. Its response is valid for all of these reads, because it is sent after all
   * were submitted and asks for the highest of their log indexes.
   */
  private void send(MemberStream member, List<List<PendingRead<?>>> queries) {
    long index = subscriptions.seenIndex();
    boolean confirm = false;
    boolean afterProposal = false;
    for (List<PendingRead<?>> equal : queries) {
      count(equal.getFirst(), 1);
      for (PendingRead<?> read : equal) {
        index = Math.max(index, read.barrierIndex.getNow(0L));
        confirm |= !read.barrierIndex.isDone() && read.barrier.needsQuery();
        afterProposal |= !read.barrierIndex.isDone() && !read.barrier.needsQuery();
      }
    }
    Read first = queries.getFirst().getFirst().query;
    boolean combined = member.servesLookups() && ClientProtocol.isLookup(first);
    Read.Builder request = combined ? Read.newBuilder() : first.toBuilder();
    if (combined) {
      Read.Lookups.Builder lookups = request.getLookupsBuilder().setConfirm(confirm);
      queries.forEach(equal -> lookups.addQueries(equal.getFirst().query));
    }
    Sent sent = new Sent(member, queries, index, confirm || afterProposal);
    member.send(
        Request.newBuilder().setRead(request.setIndex(index).setAfterProposal(afterProposal)),
        sent::onResponse);
  }

  private void count(PendingRead<?> read, int requests) {
    rowsInFlight += requests * read.rows;
    inFlight.merge(read.key, requests, (old, added) -> old + added == 0 ? null : old + added);
  }

  /** A request in flight. While it is late, the selector checks that the member keeps up. */
  private final class Sent {
    final MemberStream member;
    final List<List<PendingRead<?>>> queries;
    final long index;
    final boolean early;
    private Timer.Cancellable slow = () -> {};

    Sent(MemberStream member, List<List<PendingRead<?>>> queries, long index, boolean early) {
      this.member = member;
      this.queries = queries;
      this.index = index;
      this.early = early;
      verifyLater();
    }

    private void verifyLater() {
      slow = runtime.after(budget.retryPause(), this::verify);
    }

    private void verify() {
      List<PendingRead<?>> open =
          queries.stream().flatMap(List::stream).filter(read -> !read.result.isDone()).toList();
      open.stream()
          .filter(read -> read.barrierIndex.isDone())
          .mapToLong(read -> Math.max(index, read.barrierIndex.join()))
          .max()
          .ifPresent(selector::verify);
      if (!open.isEmpty()) {
        verifyLater();
      }
    }

    void onResponse(Response response) {
      slow.cancel();
      queries.forEach(equal -> equal.forEach(read -> read.confirm(response.getLookups())));
      for (int i = 0; i < queries.size(); i++) {
        Response own = response.hasLookups() ? response.getLookups().getResults(i) : response;
        for (PendingRead<?> read : queries.get(i)) {
          read.onResponse(this, own);
        }
      }
      queries.forEach(equal -> count(equal.getFirst(), -1));
      flush();
    }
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

    private final Transport.Barrier barrier;
    private final Read query;
    private final Function<Response, T> decode;
    private final int rows;

    /**
     * Equal for reads that can share a request. It holds the query's bytes, because a message's
     * {@code hashCode} first builds the descriptors of the whole protocol.
     */
    private final Object key;

    private Timer.Cancellable expiry = () -> {};
    private boolean sendsEarly;

    PendingRead(Transport.Barrier barrier, Read query, Function<Response, T> decode) {
      this.barrier = barrier;
      this.query = query;
      this.decode = decode;
      this.key =
          query.hasClaims() || query.getQueryCase() == Read.QueryCase.QUERY_NOT_SET
              ? new Object()
              : query.toByteString();
      this.rows =
          Math.max(
              ROWS_PER_READ_MIN,
              query.getPage().getLimit()
                  + query.getClaims().getLimit()
                  + query.getCheckpointPage().getLimit());
    }

    void start() {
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

    private void onResponse(Sent sent, Response response) {
      MemberStream member = sent.member;
      boolean early = sent.early;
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
        selector.verify(sent.index);
        fail(Quoted.line(response.getFailure().getMessage()));
      } else {
        enqueue();
      }
    }

    /** Completes an unlogged barrier with its first response. */
    private void confirm(LookupResults response) {
      CompletableFuture<Long> index = barrier.index().toCompletableFuture();
      if (!barrier.needsQuery() || index.isDone()) {
        return;
      }
      if (response.hasConfirmedIndex()) {
        index.complete(response.getConfirmedIndex());
      } else {
        index.completeExceptionally(new ProposeException("no confirmation", true, null));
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
      unsent.computeIfPresent(
          key, (_, equal) -> equal.remove(this) && equal.isEmpty() ? null : equal);
      result.completeExceptionally(failure);
    }
  }
}
