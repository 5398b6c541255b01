package io.leasehold.bench.clients;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.LongSupplier;

/**
 * Derives losses and recovery times from samples of the clients' renewals. Sends no requests.
 * Thread-safe.
 */
final class FleetMonitor {

  /**
   * The results since the previous report.
   *
   * @param losers the clients that lost at least one lease
   * @param leastValidityNanos a lower bound on the time that any holder had left
   * @param recoveryNanos the longest time from a fault until all clients were served; 0 if none
   */
  record Report(int losers, long leastValidityNanos, long recoveryNanos) {
    String encode() {
      return losers + " " + leastValidityNanos + " " + recoveryNanos;
    }

    static Report decode(String line) {
      String[] words = line.split(" ");
      return new Report(
          Integer.parseInt(words[0]), Long.parseLong(words[1]), Long.parseLong(words[2]));
    }
  }

  private static final class Tracked {
    final FleetStore.Client client;
    final AtomicBoolean lost = new AtomicBoolean();
    OptionalLong renewed = OptionalLong.empty();

    Tracked(FleetStore.Client client) {
      this.client = client;
    }
  }

  private static final long VALIDITY = FleetStore.VALIDITY.toNanos();

  private final LongSupplier clock;
  private final List<Tracked> clients = new ArrayList<>();
  private final Deque<Long> openFaults = new ArrayDeque<>();
  private long lastFault;
  private long leastValidity = VALIDITY;
  private long recovery;

  FleetMonitor(LongSupplier clock) {
    this.clock = clock;
    this.lastFault = clock.getAsLong();
  }

  /** Makes a client hold its leases, and tracks it. */
  void add(FleetStore.Client client) {
    Tracked tracked = new Tracked(client);
    client.hold(() -> tracked.lost.set(true));
    synchronized (this) {
      clients.add(tracked);
    }
  }

  synchronized void fault(long nanos) {
    lastFault = nanos;
    openFaults.add(nanos);
  }

  synchronized void sample() {
    for (Tracked tracked : clients) {
      OptionalLong previous = tracked.renewed;
      tracked.renewed = tracked.client.renewedNanos();
      // Assume that the previous deadline applied until now, so that late sampling cannot overstate
      // the least remaining validity.
      if (previous.isPresent()) {
        leastValidity =
            Math.min(leastValidity, previous.getAsLong() + VALIDITY - clock.getAsLong());
      }
    }
    while (!openFaults.isEmpty() && servedSince(openFaults.element()) == clients.size()) {
      recovery = Math.max(recovery, clock.getAsLong() - openFaults.remove());
    }
  }

  /** Counts the clients that hold all their leases through a request sent after the last fault. */
  synchronized int served() {
    return servedSince(lastFault);
  }

  private int servedSince(long nanos) {
    int count = 0;
    for (Tracked tracked : clients) {
      if (tracked.renewed.isPresent() && tracked.renewed.getAsLong() - nanos > 0) {
        count++;
      }
    }
    return count;
  }

  synchronized Report takeReport() {
    sample();
    int losers = 0;
    for (Tracked tracked : clients) {
      if (tracked.lost.getAndSet(false)) {
        losers++;
      }
    }
    Report report = new Report(losers, losers > 0 ? 0 : Math.max(0, leastValidity), recovery);
    leastValidity = VALIDITY;
    recovery = 0;
    return report;
  }
}
