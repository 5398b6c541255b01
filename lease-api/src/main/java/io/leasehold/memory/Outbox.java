package io.leasehold.memory;

import io.leasehold.time.Timer;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A client's pending requests, in order. Guarded by the store's lock.
 *
 * <p>A real client retries during a partition. This class models that by keeping each request, with
 * its original send time, until the store is reachable.
 */
final class Outbox {

  private final Deque<Request<?>> requests = new ArrayDeque<>();

  void add(Request<?> request) {
    requests.add(request);
  }

  void remove(Request<?> request) {
    requests.remove(request);
    request.stopLimit();
  }

  @Nullable Request<?> next() {
    return requests.poll();
  }

  /** Removes and returns all requests. */
  List<Request<?>> drain() {
    List<Request<?>> all = List.copyOf(requests);
    requests.clear();
    all.forEach(Request::stopLimit);
    return all;
  }

  /**
   * A pending request.
   *
   * @param <R> the response type
   */
  static final class Request<R> {

    private final long sentNanos;
    private final Supplier<R> ask;
    private final Consumer<R> onResponse;
    private final Runnable onNoResponse;
    private Timer.@Nullable Cancellable limit;

    /**
     * @param sentNanos when the request was first sent
     * @param ask applies the request to the store
     * @param onResponse receives the response
     * @param onNoResponse runs if the request is abandoned
     */
    Request(long sentNanos, Supplier<R> ask, Consumer<R> onResponse, Runnable onNoResponse) {
      this.sentNanos = sentNanos;
      this.ask = ask;
      this.onResponse = onResponse;
      this.onNoResponse = onNoResponse;
    }

    long sentNanos() {
      return sentNanos;
    }

    void limitedBy(Timer.Cancellable itsLimit) {
      limit = itsLimit;
    }

    void stopLimit() {
      if (limit != null) {
        limit.cancel();
        limit = null;
      }
    }

    /** Applies the request and returns a task that delivers the response. */
    Runnable perform() {
      stopLimit();
      R result = ask.get();
      return () -> onResponse.accept(result);
    }

    void giveUp() {
      onNoResponse.run();
    }
  }
}
