package io.leasehold.store.admission;

import io.leasehold.Subscription;
import io.leasehold.time.Timer;
import java.time.Duration;
import java.util.EnumMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Limits the work that a port has in progress, so that the log, the heap and the port's thread have
 * room for renewals. Further requests wait briefly in a {@link FairQueue}, and are then rejected.
 * Confined to the port's thread.
 */
public final class WorkBudget {

  public static final int DEFAULT_UNITS = 4_096;

  /** When a rejected caller should try again. */
  public static final Duration RETRY_AFTER = Duration.ofSeconds(1);

  static final int WAITING_MAX = 2_048;

  /** Lets the port's thread read its sockets between two requests that run on that thread. */
  static final Duration YIELD = Duration.ofMillis(1);

  /** Small requests keep this share of a budget, however long the large ones take. */
  private static final int SMALL_SHARE = 8;

  private final int unitsMax;
  private final Timer timer;
  private final Map<Work.Kind, Lane> lanes = new EnumMap<>(Work.Kind.class);

  /**
   * @param unitsMax a request starts while less than this is in progress of its kind
   * @param timer runs its tasks on the port's thread
   */
  public WorkBudget(int unitsMax, Timer timer) {
    this.unitsMax = unitsMax;
    this.timer = timer;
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
    if (lane.units < unitsMax && lane.queue.size() == 0) {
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
    private final String rejection;
    long units;
    private long smallUnits;
    private boolean resuming;

    Lane(Work.Kind kind) {
      this.rejection =
          "this node is busy: its %s in progress have reached work-max (%s); retry in a second, send fewer at a time, or raise work-max"
              .formatted(kind.plural, unitsMax);
    }

    boolean passesLargeWork(Work work) {
      return units > smallUnits && isSmall(smallUnits + work.units());
    }

    private boolean isSmall(long amount) {
      return amount <= unitsMax / SMALL_SHARE;
    }

    void start(Work work, Consumer<Subscription> start) {
      Place place = new Place(work.units());
      units += work.units();
      smallUnits += isSmall(work.units()) ? work.units() : 0;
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
        request.reject.accept(rejection);
      }
    }

    private void resume() {
      resuming = false;
      // Units that these requests free immediately are left to the next task.
      for (long room = unitsMax - units; room > 0 && queue.size() > 0; ) {
        Waiting next = queue.take();
        next.timeout.cancel();
        room -= next.work.units();
        start(next.work, next.start);
      }
    }

    private final class Place implements Subscription {
      private int held;

      Place(int held) {
        this.held = held;
      }

      @Override
      public void close() {
        units -= held;
        smallUnits -= isSmall(held) ? held : 0;
        held = 0;
        if (!resuming && queue.size() > 0) {
          var unused = timer.schedule(YIELD, Lane.this::resume);
          resuming = true;
        }
      }
    }
  }
}
