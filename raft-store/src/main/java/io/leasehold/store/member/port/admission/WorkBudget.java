package io.leasehold.store.member.port.admission;

import io.leasehold.Subscription;
import io.leasehold.store.protocol.Work;
import io.leasehold.time.Timer;
import java.time.Duration;
import java.util.EnumMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Limits the work that a port has in progress, so that the log, the heap and the port's thread have
 * room for renewals. Further requests wait briefly in a {@link FairQueue}, and are then rejected.
 * For batches and HTTP acquires, a {@link Throttle} lowers the limit to what the log commits on
 * time. Confined to the port's thread.
 */
public final class WorkBudget {

  /** When a rejected caller should try again. */
  public static final Duration RETRY_AFTER = Duration.ofSeconds(1);

  static final int WAITING_MAX = 2_048;

  /** Lets the port's thread read its sockets between two requests that run on that thread. */
  static final Duration YIELD = Duration.ofMillis(1);

  /** Small requests keep this share of a budget, however long the large ones take. */
  private static final int SMALL_SHARE = 8;

  private final int unitsMax;
  private final Timer timer;
  private final Throttle throttle;
  private final Map<Work.Kind, Lane> lanes = new EnumMap<>(Work.Kind.class);

  /**
   * @param unitsMax a request starts while less than this is in progress of its kind
   * @param timer runs its tasks on the port's thread
   */
  public WorkBudget(int unitsMax, Overload overload, Timer timer) {
    this.unitsMax = unitsMax;
    this.timer = timer;
    this.throttle = overload.newThrottle(unitsMax);
  }

  /** The port must report each request that it sends to the log, renewals included. */
  public Throttle throttle() {
    return throttle;
  }

  /** The units that one connection has requested since it last found a budget free. */
  public static final class Demand {
    private final Map<Work.Kind, Long> units = new EnumMap<>(Work.Kind.class);
  }

  /**
   * Makes a request start after the earlier ones of its kind with an equal key.
   *
   * @param cancelled runs instead of the request after {@link WorkBudget#cancel}
   */
  public record Ordering(Object key, Runnable cancelled) {}

  /** Admits a request that may start in any order. */
  public Subscription admit(
      Work work,
      String identity,
      Demand demand,
      Consumer<Subscription> start,
      Consumer<String> reject) {
    return admit(work, identity, demand, Optional.empty(), start, reject);
  }

  /**
   * Starts or rejects a request, now or later.
   *
   * @param start must close its argument when the work has ended, unless it throws
   * @param reject receives the message; the request had no effect
   * @return withdraws the request if it still waits
   */
  public Subscription admit(
      Work work,
      String identity,
      Demand demand,
      Optional<Ordering> ordering,
      Consumer<Subscription> start,
      Consumer<String> reject) {
    Lane lane = lanes.computeIfAbsent(work.kind(), Lane::new);
    lane.updateLimit();
    if (lane.units < lane.limit && lane.queue.size() == 0) {
      demand.units.remove(work.kind());
      lane.start(work, start);
      return () -> {};
    }
    if (ordering.isEmpty() && lane.passesLargeWork(work)) {
      lane.start(work, start);
      return () -> {};
    }
    long demanded = demand.units.merge(work.kind(), (long) work.units(), Long::sum);
    Waiting request = new Waiting(work, identity, demanded, ordering, start, reject);
    request.timeout = timer.schedule(work.kind().waitMax, () -> lane.reject(request));
    lane.queue.add(request);
    if (lane.queue.size() > WAITING_MAX) {
      lane.reject(lane.queue.excess());
    }
    if (lane.units < lane.limit) {
      lane.resumeSoon(); // The limit may have risen.
    }
    return () -> lane.withdraw(request);
  }

  /** Cancels the waiting requests with this ordering key. */
  public void cancel(Object key) {
    for (Lane lane : lanes.values()) {
      for (Waiting request : lane.queue.withKey(key)) {
        if (lane.withdraw(request)) {
          request.ordering.orElseThrow().cancelled().run();
        }
      }
    }
  }

  private static final class Waiting implements FairQueue.Request {
    final Work work;
    final Optional<Ordering> ordering;
    final Consumer<Subscription> start;
    final Consumer<String> reject;
    private final String identity;
    private final long demand;
    Timer.Cancellable timeout = () -> {};

    Waiting(
        Work work,
        String identity,
        long demand,
        Optional<Ordering> ordering,
        Consumer<Subscription> start,
        Consumer<String> reject) {
      this.work = work;
      this.identity = identity;
      this.demand = demand;
      this.ordering = ordering;
      this.start = start;
      this.reject = reject;
    }

    @Override
    public String identity() {
      return identity;
    }

    @Override
    public long demand() {
      return demand;
    }

    @Override
    public Optional<?> orderingKey() {
      return ordering.map(Ordering::key);
    }
  }

  /** The budget of one kind of work. */
  private final class Lane {
    final FairQueue<Waiting> queue = new FairQueue<>();
    private final Work.Kind kind;
    private final boolean throttled;
    int limit;
    long units;
    private long smallUnits;
    private boolean resuming;

    Lane(Work.Kind kind) {
      this.throttled = kind == Work.Kind.BATCHES || kind == Work.Kind.CALLS;
      this.kind = kind;
    }

    /** HTTP acquires are not timed themselves, so only late renewals are a reason to limit them. */
    void updateLimit() {
      if (throttled) {
        throttle.update();
      }
      limit =
          kind == Work.Kind.BATCHES || (throttled && throttle.wasLate())
              ? throttle.limit()
              : unitsMax;
    }

    boolean passesLargeWork(Work work) {
      return units > smallUnits && isSmall(smallUnits + work.units());
    }

    private boolean isSmall(long amount) {
      return amount <= limit / SMALL_SHARE;
    }

    void start(Work work, Consumer<Subscription> start) {
      Place place = new Place(work.units(), isSmall(work.units()));
      units += work.units();
      if (throttled) {
        throttle.admitted(work.units());
      }
      smallUnits += place.small ? work.units() : 0;
      try {
        start.accept(place);
      } catch (RuntimeException | Error e) {
        place.close();
        throw e;
      }
    }

    boolean withdraw(Waiting request) {
      request.timeout.cancel();
      return queue.remove(request);
    }

    void reject(Waiting request) {
      if (withdraw(request)) {
        if (throttled) {
          throttle.rejected();
        }
        request.reject.accept(
            "this node is busy: its %s in progress have reached %s; retry in a second, or send fewer at a time"
                .formatted(
                    kind.plural,
                    limit < unitsMax
                        ? limit
                            + " units, to which it has lowered work-max so that renewals stay on time"
                        : "work-max (" + unitsMax + "), which you can raise"));
      }
    }

    void resumeSoon() {
      if (!resuming && queue.size() > 0) {
        var _ = timer.schedule(YIELD, this::resume);
        resuming = true;
      }
    }

    private void resume() {
      resuming = false;
      updateLimit();
      // Units that these requests free immediately are left to the next task.
      for (long room = limit - units; room > 0 && queue.size() > 0; ) {
        Waiting next = queue.take();
        next.timeout.cancel();
        room -= next.work.units();
        start(next.work, next.start);
      }
    }

    private final class Place implements Subscription {
      final boolean small;
      private int held;

      Place(int held, boolean small) {
        this.small = small;
        this.held = held;
      }

      @Override
      public void close() {
        if (throttled) {
          throttle.ended(held);
        }
        units -= held;
        smallUnits -= small ? held : 0;
        held = 0;
        resumeSoon();
      }
    }
  }
}
