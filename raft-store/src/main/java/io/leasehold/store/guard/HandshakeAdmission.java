package io.leasehold.store.guard;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.leasehold.time.Ticker;
import java.net.SocketAddress;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Runs or rejects a port's handshakes as its {@link HandshakeQueue} decides. Thread-safe. */
final class HandshakeAdmission {

  private final HandshakeThreads threads;
  private final Object lock = new Object();

  @GuardedBy("lock")
  private final HandshakeQueue<Hello> queue;

  /**
   * The number of scheduled {@link #runNext} calls that have not started; at least one per queued
   * ClientHello.
   */
  @GuardedBy("lock")
  private int scheduled;

  /** The two possible responses to a ClientHello. */
  record Hello(Runnable accept, Runnable reject) {}

  HandshakeAdmission(HandshakeThreads threads, int threadCount, Ticker ticker) {
    this.threads = threads;
    this.queue = new HandshakeQueue<>(threadCount, ticker);
  }

  void offer(Hello hello, @Nullable SocketAddress from, boolean backsOff) {
    Optional<Hello> rejected;
    synchronized (lock) {
      rejected = queue.offer(hello, from, backsOff);
      if (scheduled < queue.size()) {
        var unused = threads.begin(this::runNext);
        scheduled++;
      }
    }
    rejected.ifPresent(each -> each.reject().run());
  }

  int waiting() {
    synchronized (lock) {
      return queue.size();
    }
  }

  void withdraw(Hello hello) {
    synchronized (lock) {
      queue.remove(hello);
    }
  }

  /** Runs a later step of an accepted handshake. */
  void proceed(Runnable step) {
    threads.proceed(step);
  }

  private void runNext() {
    List<Hello> expired;
    Optional<Hello> next;
    synchronized (lock) {
      scheduled--;
      expired = queue.expired();
      next = queue.poll();
    }
    expired.forEach(each -> each.reject().run());
    next.ifPresent(each -> each.accept().run());
  }
}
