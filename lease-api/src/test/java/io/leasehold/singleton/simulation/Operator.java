package io.leasehold.singleton.simulation;

import io.leasehold.SavedCheckpoint;
import io.leasehold.singleton.JobInfo;
import io.leasehold.singleton.Jobs;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;

/** Lists the simulated job and sends requests, one at a time, from a healthy node. */
final class Operator {

  private final JobSimulation world;
  private final Jobs jobs;
  private boolean busy;
  private boolean pausing;

  /** The place in the history of a removal after which the job has no new record yet, or -1. */
  private int removal = -1;

  Operator(JobSimulation world) {
    this.world = world;
    this.jobs = Jobs.of(world.cluster.node("operator"), world::now);
  }

  Optional<JobInfo> look() {
    return jobs.list(world.name).toCompletableFuture().resultNow().stream().findFirst();
  }

  /** Asks for the latest tick, the next one, which may be overdue, or an earlier one. */
  void run() {
    if (busy) {
      return;
    }
    List<Instant> ticks = new ArrayList<>();
    switch (world.random.nextInt(3)) {
      case 0 -> look().flatMap(JobInfo::nextTick).ifPresent(ticks::add);
      case 1 ->
          world.history.stream()
              .filter(Event.Started.class::isInstance)
              .forEach(it -> ticks.add(((Event.Started) it).tick()));
      default -> {}
    }
    int place = reserve();
    send(
        place,
        Fault.RUN_REQUEST,
        ticks.isEmpty() ? jobs.run(world.name) : jobs.run(world.name, world.anyOf(ticks)),
        Event.RunRequested::new);
  }

  void skip() {
    if (!busy) {
      send(reserve(), Fault.SKIP_REQUEST, jobs.skip(world.name), Event.SkipRequested::new);
    }
  }

  void remove() {
    if (!busy && !isRemoving() && look().isPresent()) {
      removal = reserve();
      send(
          removal,
          Fault.REMOVE_REQUEST,
          jobs.remove(world.name),
          (at, _) -> new Event.Removed(at, Instant.MAX));
    }
  }

  /** Unlike requests, this may overlap with other calls. */
  void pause(Duration length) {
    if (pausing) {
      return;
    }
    pausing = true;
    world.history.add(new Event.Pausing(world.now()));
    var _ =
        jobs.pause(world.name, "ann")
            .whenComplete((_, failure) -> {
              if (failure == null) {
                world.occurred.add(Fault.PAUSE_REQUEST);
                world.history.add(new Event.Paused(world.now()));
              }
              world.after(length, this::resume);
            });
  }

  private void resume() {
    world.history.add(new Event.Resuming(world.now()));
    var _ = jobs.resume(world.name).whenComplete((_, _) -> pausing = false);
  }

  /** Returns the stored position, or 0, and adds it to the history. */
  long lookAtPosition() {
    long value =
        positionOf(
            world
                .cluster
                .node("operator")
                .inspector()
                .findCheckpoint(world.name + "/position")
                .toCompletableFuture()
                .resultNow());
    world.history.add(new Event.PositionShown(world.now(), value));
    return value;
  }

  static long positionOf(Optional<SavedCheckpoint> saved) {
    return saved.map(it -> Long.parseLong(it.text())).orElse(0L);
  }

  boolean isRemoving() {
    return removal >= 0;
  }

  /** Notices the end of a removal. */
  void saw(JobInfo job) {
    if (isRemoving() && !busy && job.request().isEmpty()) {
      if (world.history.get(removal) instanceof Event.Removed(var at, _)) {
        world.history.set(removal, new Event.Removed(at, world.now()));
      }
      removal = -1;
    }
  }

  /** The holder can act before the response arrives, so a request takes its place first. */
  private int reserve() {
    busy = true;
    world.history.add(new Event.Rejected(world.now()));
    return world.history.size() - 1;
  }

  private <T> void send(
      int place, Fault kind, CompletionStage<T> request, BiFunction<Instant, T, Event> event) {
    var _ =
        request.whenComplete((result, rejection) -> {
          busy = false;
          if (rejection == null) {
            world.occurred.add(kind);
            world.history.set(place, event.apply(world.history.get(place).at(), result));
          }
          look().ifPresent(this::saw);
        });
  }
}
