package io.leasehold.store.member.connections;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.leasehold.store.tls.HandshakeThreads;
import io.leasehold.time.Ticker;
import java.net.SocketAddress;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Runs or rejects a port's handshakes as its {@link HandshakeQueue} decides. Thread-safe. */
public final class HandshakeAdmission {

  /**
   * The limit on bytes received during a handshake, which Netty would buffer without limit while a
   * step waits for a thread. The JDK limits a message to 32 KB.
   */
  public static final int BYTES_MAX = 128 << 10;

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
  public record Hello(Runnable accept, Runnable reject) {}

  HandshakeAdmission(HandshakeThreads threads, int threadCount, Ticker ticker) {
    this.threads = threads;
    this.queue = new HandshakeQueue<>(threadCount, ticker);
  }

  /** Returns the admission of a port, with threads of its own. */
  public static HandshakeAdmission onThreads(String name, Ticker ticker) {
    return new HandshakeAdmission(HandshakeThreads.named(name), HandshakeThreads.COUNT, ticker);
  }

  /**
   * Returns the rejection: a TLS record with a fatal {@code user_canceled} alert, which the JDK
   * sends only as a warning.
   */
  public static byte[] busyAlert() {
    return new byte[] {21, 3, 3, 0, 2, 2, 90};
  }

  public void offer(Hello hello, @Nullable SocketAddress from, boolean backsOff) {
    Optional<Hello> rejected;
    synchronized (lock) {
      rejected = queue.offer(hello, from, backsOff);
      if (scheduled < queue.size()) {
        var _ = threads.begin(this::runNext);
        scheduled++;
      } else {
        threads.startMissing(); // the scheduled calls may date from a lack of threads
      }
    }
    rejected.ifPresent(each -> each.reject().run());
  }

  /** Returns the number of handshakes in the queue. */
  public int waiting() {
    synchronized (lock) {
      return queue.size();
    }
  }

  /** Returns the number of hosts that have a handshake in the queue. */
  public int waitingHosts() {
    synchronized (lock) {
      return queue.hosts();
    }
  }

  public void withdraw(Hello hello) {
    synchronized (lock) {
      queue.remove(hello);
    }
  }

  /** Runs a later step of an accepted handshake. */
  public void proceed(Runnable step) {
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
