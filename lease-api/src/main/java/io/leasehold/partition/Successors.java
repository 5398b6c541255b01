package io.leasehold.partition;

import io.leasehold.LeaseStatus;
import io.leasehold.time.Timer;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.IntConsumer;
import java.util.function.IntFunction;

/**
 * Detects when another worker has queued for a partition that this worker offers to hand over.
 * Watches do not report waiters, so this class polls with exponential back-off. Confined to the
 * worker's event queue.
 *
 * <p>The polls limit the rate of moves: a group of W workers moves up to about 25,000 / W
 * partitions a second. Each holder is allowed at least four polls a second. At that rate only one
 * is in flight, so the holder reaches it only while a poll takes under 250 ms.
 *
 * <p>That is the case from about 50 workers on. Hand-overs are then slower across regions, and a
 * dropped response delays them by two TTLs.
 */
final class Successors {

  /** The delay before the first poll, which is usually enough for the successor to queue. */
  private static final Duration FIRST_DELAY = Duration.ofMillis(250);

  /** The most concurrent polls; well below a remote client's limit of pending reads. */
  private static final int READS_MAX = 64;

  /**
   * The watch events per second that a group's hand-overs may cause. Each hand-over sends two
   * events to every worker.
   */
  private static final int EVENTS_PER_SECOND = 50_000;

  private static final int READS_PER_SECOND_MIN = 4;

  private final class Offer {
    final int partition;
    Duration delay = FIRST_DELAY;
    long activeAt = clock.now();

    Offer(int partition) {
      this.partition = partition;
    }

    boolean isOpen() {
      return equals(offers.get(partition));
    }
  }

  private final IntFunction<CompletionStage<Optional<LeaseStatus>>> finder;
  private final IntConsumer onQueued;
  private final WorkerClock clock;
  private final Timer timer;
  private final Executor events;
  private final Map<Integer, Offer> offers = new HashMap<>();
  private final Set<Offer> due = new LinkedHashSet<>();
  private final Set<Offer> reading = new HashSet<>();
  private int readsPerSecond;
  private int readsThisSecond;
  private long secondBeganAt;

  Successors(
      IntFunction<CompletionStage<Optional<LeaseStatus>>> finder,
      IntConsumer onQueued,
      WorkerClock clock,
      Timer timer,
      Executor events) {
    this.finder = finder;
    this.onQueued = onQueued;
    this.clock = clock;
    this.timer = timer;
    this.events = events;
  }

  /**
   * Sets the partitions to hand over, and restarts the polling of any whose timer or response was
   * dropped.
   *
   * @param heldFraction the fraction of all partitions that this worker holds; it may use the same
   *     fraction of the group's polling rate
   */
  void offer(Set<Integer> partitions, int workers, double heldFraction) {
    readsPerSecond =
        Math.max(
            READS_PER_SECOND_MIN,
            (int) (heldFraction * EVENTS_PER_SECOND / 2 / Math.max(1, workers)));
    if (clock.since(secondBeganAt) >= Math.max(1, clock.ticks(Duration.ofSeconds(1)))) {
      secondBeganAt = clock.now();
      readsThisSecond = 0;
    }

    long silenceMax = 2 * clock.ttl + clock.ticks(FIRST_DELAY);
    offers
        .values()
        .removeIf(it ->
            !partitions.contains(it.partition)
                || (clock.since(it.activeAt) > silenceMax && !due.contains(it)));
    reading.removeIf(it -> !it.isOpen());
    for (int partition : partitions) {
      if (!offers.containsKey(partition)) {
        Offer offer = new Offer(partition);
        offers.put(partition, offer);
        readLater(offer);
      }
    }
    readDue();
  }

  private void readLater(Offer offer) {
    offer.activeAt = clock.now();
    var _ =
        timer.schedule(
            offer.delay,
            () ->
                events.execute(() -> {
                  due.add(offer);
                  readDue();
                }));
  }

  private void readDue() {
    // A response follows the events before it. With only a quarter of a second's polls in flight, a
    // group that falls behind its events therefore causes fewer.
    int readsMax = Math.min(READS_MAX, readsPerSecond / 4);
    while (reading.size() < readsMax && readsThisSecond < readsPerSecond && !due.isEmpty()) {
      Offer offer = due.iterator().next();
      due.remove(offer);
      if (offer.isOpen()) {
        reading.add(offer);
        readsThisSecond++;
        offer.activeAt = clock.now();
        var _ =
            finder
                .apply(offer.partition)
                .handle((lease, failure) ->
                    failure == null && lease.filter(it -> it.waiters() > 0).isPresent())
                .thenAccept(queued -> events.execute(() -> onResponse(offer, queued)));
      }
    }
  }

  private void onResponse(Offer offer, boolean queued) {
    reading.remove(offer);
    if (offer.isOpen() && queued) {
      offers.remove(offer.partition);
      onQueued.accept(offer.partition);
    } else if (offer.isOpen()) {
      if (clock.ticks(offer.delay) < clock.ttl / 4) {
        offer.delay = offer.delay.multipliedBy(2);
      }
      readLater(offer);
    }
    readDue();
  }
}
