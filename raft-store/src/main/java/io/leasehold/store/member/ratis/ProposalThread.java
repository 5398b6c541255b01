package io.leasehold.store.member.ratis;

import io.leasehold.internal.concurrent.Threads;
import io.leasehold.store.protocol.ProposeException;
import io.leasehold.time.Ticker;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Makes a member's calls that may wait for Ratis' locks or the disk, in order and on one thread.
 * Nearly all are local proposals. Thread-safe; only {@link #close} waits.
 *
 * <p>The queue uses a monitor, which needs no heap and which no {@link Error} can leave locked.
 */
public final class ProposalThread implements AutoCloseable {

  /** As many as Ratis keeps pending. */
  static final int QUEUED_MAX = 1_024;

  /** Once a call has taken this long, the others are rejected. */
  static final Duration BLOCKED_AFTER = Duration.ofSeconds(1);

  private static final Duration CLOSE_LIMIT = Duration.ofSeconds(1);

  private static final String CLOSED = "the node is closed";
  private static final String BLOCKED = "this member's Raft server is blocked: try another member";
  private static final String FULL =
      "this member has " + QUEUED_MAX + " queued proposals: try again shortly";

  private final Thread thread;
  private final Ticker ticker;
  private final Consumer<Throwable> fatal;

  /** Guarded by its own monitor. */
  private final Queue<Call<?>> queue = new ArrayDeque<>(QUEUED_MAX);

  private volatile boolean stopped;
  private volatile boolean calling;
  private volatile long callStartNanos;

  private record Call<T>(Callable<CompletableFuture<T>> start, CompletableFuture<T> result) {}

  /**
   * @param fatal receives any {@link Error} except a lack of threads; must not allocate
   */
  public ProposalThread(String node, Ticker ticker, Consumer<Throwable> fatal) {
    this.ticker = ticker;
    this.fatal = fatal;
    this.thread = Threads.daemon("leasehold-" + node + "-proposals", this::run);
  }

  public void start() {
    thread.start();
  }

  /**
   * Queues a call.
   *
   * @return the call's result. Fails with a {@link ProposeException} that is certainly not applied
   *     if the call will never be made
   */
  public <T> CompletableFuture<T> submit(Callable<CompletableFuture<T>> start) {
    Call<T> call = new Call<>(start, new CompletableFuture<>());
    String rejection = isBlocked() ? BLOCKED : enqueue(call);
    if (rejection != null) {
      reject(call, rejection);
    }
    return call.result();
  }

  /** Returns the reason if the call is not queued. */
  private @Nullable String enqueue(Call<?> call) {
    synchronized (queue) {
      if (stopped || queue.size() == QUEUED_MAX) {
        return stopped ? CLOSED : FULL;
      }
      queue.notifyAll(); // first, so that a stack overflow cannot leave a call unnoticed
      queue.add(call);
      return null;
    }
  }

  /** Whether the current call has taken {@link #BLOCKED_AFTER}. */
  public boolean isBlocked() {
    return calling && ticker.nanos() - callStartNanos >= BLOCKED_AFTER.toNanos();
  }

  /** Rejects the calls that wait behind a blocked one. Call it periodically. */
  public void tick() {
    if (isBlocked()) {
      rejectQueued(BLOCKED);
    }
  }

  private void rejectQueued(String why) {
    List<Call<?>> calls;
    synchronized (queue) {
      calls = List.copyOf(queue);
      queue.clear();
    }
    calls.forEach(call -> reject(call, why));
  }

  private static void reject(Call<?> call, String why) {
    call.result().completeExceptionally(new ProposeException(why, true, null));
  }

  private void run() {
    while (!stopped) {
      try {
        Call<?> next = take();
        if (next != null) {
          make(next);
        }
      } catch (InterruptedException _) {
        // Only stop() ends this thread.
      } catch (Throwable e) {
        fatal.accept(e);
      }
    }
  }

  private @Nullable Call<?> take() throws InterruptedException {
    synchronized (queue) {
      while (queue.isEmpty() && !stopped) {
        queue.wait();
      }
      var _ = Thread.interrupted(); // Ratis closes the server if an append is interrupted.
      return queue.poll();
    }
  }

  private <T> void make(Call<T> call) {
    CompletableFuture<T> response;
    callStartNanos = ticker.nanos();
    calling = true;
    try {
      response = call.start().call();
    } catch (Exception | Error e) {
      if (e instanceof Error && !Threads.isShortage(e)) {
        fatal.accept(e);
      }
      response = CompletableFuture.failedFuture(e);
    } finally {
      calling = false;
    }
    var _ =
        response.handle((value, failure) ->
            failure == null
                ? call.result().complete(value)
                : call.result().completeExceptionally(failure));
  }

  /** Rejects the queued calls and all later ones. The thread ends after its current call. */
  public void stop() {
    synchronized (queue) {
      stopped = true;
      queue.notifyAll();
    }
    rejectQueued(CLOSED);
  }

  /** Stops, and waits briefly for the current call. */
  @Override
  public void close() {
    stop();
    try {
      thread.join(CLOSE_LIMIT.toMillis());
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }
}
