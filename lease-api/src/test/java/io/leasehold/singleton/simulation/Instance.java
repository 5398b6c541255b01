package io.leasehold.singleton.simulation;

import io.leasehold.Checkpoint;
import io.leasehold.LeaseProvider;
import io.leasehold.LeaseSettings;
import io.leasehold.singleton.Singleton;
import io.leasehold.singleton.SingletonContext;
import io.leasehold.time.Timer;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/** One process of the simulated job, from its boot to its exit. Not thread-safe. */
final class Instance {

  /** The state that a machine's processes inherit from each other. */
  static final class Host {
    final int number;
    Schedule schedule;
    Duration clockError = Duration.ZERO;
    Instant clockWrongUntil = Instant.MIN;
    Instant failingUntil = Instant.MIN;

    Host(int number, Schedule schedule) {
      this.number = number;
      this.schedule = schedule;
    }
  }

  final Host host;
  final String owner;
  final Timer timer;

  private final JobSimulation world;
  private final LeaseProvider provider;
  private final Singleton job;
  private @Nullable SingletonContext running;
  private Instant calendarThrowsUntil = Instant.MIN;
  private Instant unreachableUntil = Instant.MIN;
  private boolean stopping;
  private boolean exited;

  Instance(JobSimulation world, Host host, String owner) {
    this.world = world;
    this.host = host;
    this.owner = owner;
    this.timer = world.cluster.timer(owner);
    this.provider = world.cluster.node(owner);
    Singleton.Builder builder =
        Singleton.builder(
                new FaultyStore(world, this).decorate(provider),
                LeaseSettings.of(world.name, owner, world.ttl))
            .timer(timer)
            .random(world.random)
            .clock(this::clock)
            .retryInterval(world.ttl.dividedBy(2))
            .shutdownGrace(world.ttl);
    if (world.atLeastOnce != (world.bug == PlantedBug.WRONG_MODE && host.number == 0)) {
      builder.atLeastOnce();
    }
    world.maxLateness.ifPresent(builder::maxLateness);
    world.timeout.ifPresent(builder::timeout);
    this.job = host.schedule.applyTo(builder, this::checkCalendar).buildAsync(this::attempt);
  }

  void start() {
    world.history.add(new Event.Booted(world.now(), owner, host.schedule));
    job.start();
  }

  private Instant clock() {
    Instant now = world.now();
    return now.isBefore(host.clockWrongUntil) ? now.plus(host.clockError) : now;
  }

  private void checkCalendar() {
    if (world.now().isBefore(calendarThrowsUntil)) {
      world.occurred.add(Fault.THROWING_CALENDAR);
      throw new IllegalStateException("no table of holidays");
    }
  }

  /** Ignores its cancellation, so that it can overlap with a successor. */
  private CompletionStage<?> attempt(SingletonContext context) {
    Instant tick = context.tickTime();
    boolean overlaps =
        running != null || world.instances.stream().anyMatch(Instance::runsWithLease);
    world.history.add(new Event.Started(world.now(), owner, tick, overlaps));
    running = context;
    Duration length =
        world.upTo(
            world.strikes(Fault.SLOW_RUN, 15) ? world.period.multipliedBy(3) : world.usualRunMax());
    boolean fails = world.fails(this, tick, length);
    if (world.strikes(Fault.POSITION_USE, 2)) {
      usePosition(context.checkpoint(), ++world.attempts, length);
    }
    CompletableFuture<Void> end = new CompletableFuture<>();
    var _ =
        timer.schedule(
            length,
            () -> {
              running = null;
              world.history.add(
                  new Event.Ended(world.now(), owner, tick, context.checkAlive(), fails));
              if (fails && world.bug != PlantedBug.SWALLOWED_FAILURE) {
                end.completeExceptionally(new IOException("no database"));
              } else {
                end.complete(null);
              }
            });
    return end;
  }

  /** The first use may come after a successor has started, and saves may come after the end. */
  private void usePosition(Checkpoint position, long attempt, Duration length) {
    Duration firstUse = world.upTo(length);
    var _ = timer.schedule(firstUse, () -> readPosition(position, attempt));
    for (int count = 1; count <= 3; count++) {
      String text = Long.toString(attempt * 10 + count);
      Runnable save =
          () -> {
            var _ = position.saveAsync(text).thenRun(world.operator::lookAtPosition);
          };
      var _ =
          timer.schedule(
              count == 3
                  ? length.plus(world.upTo(world.period))
                  : firstUse.plus(length.minus(firstUse).dividedBy(3 - count)),
              save);
    }
  }

  private void readPosition(Checkpoint position, long attempt) {
    long before = world.operator.lookAtPosition();
    var _ =
        position
            .readAsync()
            .thenAccept(saved ->
                world.history.add(
                    new Event.PositionRead(
                        world.now(), attempt, before, Operator.positionOf(saved))));
  }

  private boolean runsWithLease() {
    return running != null && running.isHeld();
  }

  boolean isHolder() {
    return job.fencingToken().isPresent();
  }

  /** Returns whether a new fault would be the only one of its process. */
  boolean isUndisturbed() {
    return !exited && world.now().isAfter(unreachableUntil);
  }

  void disturb(Duration length) {
    world.history.add(new Event.Disturbed(world.now(), owner, world.now().plus(length)));
  }

  void crash(Duration downtime) {
    if (!exited) {
      disturb(Duration.ZERO);
      world.cluster.crash(owner);
      exit(downtime);
    }
  }

  void stopGracefully(Duration downtime) {
    if (!exited && !stopping) {
      stopping = true;
      var _ =
          job.shutdown()
              .thenRun(() ->
                  world.after(
                      Duration.ZERO,
                      () -> {
                        if (!exited) {
                          provider.close();
                          exit(downtime);
                        }
                      }));
    }
  }

  private void exit(Duration downtime) {
    exited = true;
    world.history.add(new Event.Exited(world.now(), owner));
    world.exited(this, downtime);
  }

  void stepDown() {
    var _ = job.stepDown(Duration.ZERO);
  }

  void pause(Duration length) {
    beUnreachable(length, () -> world.cluster.resume(owner));
    world.cluster.pause(owner);
  }

  void partition(Duration length) {
    beUnreachable(length, () -> world.cluster.reconnect(owner));
    world.cluster.disconnect(owner);
  }

  private void beUnreachable(Duration length, Runnable end) {
    disturb(length);
    unreachableUntil = world.now().plus(length);
    world.after(length, end);
  }

  void breakCalendar(Duration length) {
    calendarThrowsUntil = world.now().plus(length);
  }
}
