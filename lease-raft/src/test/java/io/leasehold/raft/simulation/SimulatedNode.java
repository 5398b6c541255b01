package io.leasehold.raft.simulation;

import io.leasehold.raft.internal.lease.ClientDriver;
import io.leasehold.raft.internal.runtime.ClientRuntime;
import io.leasehold.raft.internal.transport.LocalTransport;
import io.leasehold.store.core.SessionId;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** A member or a diskless remote client, across its restarts. */
final class SimulatedNode {

  private static final long OFFSET_NANOS_MAX = 1_000_000_000_000_000L;

  private final World world;
  private final SimulatedGroup group;
  private final Plan plan;
  private final String name;
  private final List<NodeWatcher> watchers;
  private SimulatedProcess process;
  private ClientDriver holder;
  private SimulatedLeases leases;
  private int incarnation;
  private boolean closing;
  private boolean restartWanted;

  SimulatedNode(
      World world, SimulatedGroup group, Plan plan, String name, List<NodeWatcher> watchers) {
    this.world = world;
    this.group = group;
    this.plan = plan;
    this.name = name;
    this.watchers = watchers;
    this.process = newProcess();
    this.holder = newHolder();
    this.leases = new SimulatedLeases(holder);
  }

  /** Is notified of a node's lifecycle events. */
  interface NodeWatcher {

    /** Called after the node has started. */
    void started(SimulatedNode node);

    /** Called when the node begins to shut down. */
    void closing(SimulatedNode node);

    /** Called after the node's process has terminated and lost its in-memory state. */
    void ended(SimulatedNode node);
  }

  private SimulatedProcess newProcess() {
    // A random offset makes the clocks of different nodes and incarnations incomparable.
    long offsetNanos = world.random().nextLong(-OFFSET_NANOS_MAX, OFFSET_NANOS_MAX);
    return new SimulatedProcess(world, name, offsetNanos, newRate(), 500_000);
  }

  private double newRate() {
    double spread = plan.clockSpread();
    if (plan.extremeClocks()) {
      boolean fast = world.random().nextBoolean();
      if (spread == Plan.DRIFT_MAX) {
        world.count(fast ? Occurrence.CLOCK_FAST_AT_BOUND : Occurrence.CLOCK_SLOW_AT_BOUND);
      }
      return fast ? 1 + spread : 1 - spread;
    }
    return 1 - spread + 2 * spread * world.random().nextDouble();
  }

  private ClientDriver newHolder() {
    incarnation++;
    ClientRuntime runtime = process.newRuntime();
    ClientDriver started =
        group.members().contains(name)
            ? new ClientDriver(
                new LocalTransport(
                    new SimulatedStore(group, group.start(process)),
                    runtime,
                    plan.clientOptions().requestTimeout()),
                runtime,
                () -> new SessionId(world.random().nextLong(), world.random().nextLong()),
                plan.clientOptions(),
                new WatchRestarts(world))
            : SimulatedDialer.startClient(
                group,
                process,
                plan.clientOptions(),
                new Routes(group, Routes.Seed.DIRECT, true, 0),
                runtime);
    if (!plan.bootClock()) {
      process.useClock(SimulatedProcess.Clock.MONOTONIC);
      process.onWaking(started::distrustClock);
    }
    return started;
  }

  String name() {
    return name;
  }

  SimulatedProcess process() {
    return process;
  }

  ClientDriver holder() {
    return holder;
  }

  /** Returns the provider for the node's application. */
  SimulatedLeases leases() {
    return leases;
  }

  /** Returns how many times the node has been started. */
  int incarnation() {
    return incarnation;
  }

  /**
   * Returns whether the node is suspended with its clock stopped. Its grants cannot be checked
   * until it resumes.
   */
  boolean isAsleep() {
    return !plan.bootClock() && process.isSuspended();
  }

  boolean isUp() {
    return !process.isDead();
  }

  boolean isClosing() {
    return closing;
  }

  void changeRate() {
    process.setRate(newRate());
  }

  void crash() {
    if (isUp()) {
      world.log(() -> name + " crashes");
      process.kill();
      watchers.forEach(watcher -> watcher.ended(this));
    }
  }

  void restart() {
    if (isUp()) {
      restartWanted = closing;
      return;
    }
    restartWanted = false;
    closing = false;
    process = newProcess();
    holder = newHolder();
    leases = new SimulatedLeases(holder);
    world.log(() -> name + " starts again");
    watchers.forEach(watcher -> watcher.started(this));
  }

  /** Shuts down gracefully, then terminates the process. */
  void close() {
    if (!isUp() || closing) {
      return;
    }
    world.log(() -> name + " closes");
    closing = true;
    SimulatedProcess closed = process;
    closed.run(() -> {
      watchers.forEach(watcher -> watcher.closing(this));
      CompletableFuture<Void> _ =
          leases.shutDown(closed).thenAccept(_ -> closed.execute(() -> end(closed)));
    });
  }

  private void end(SimulatedProcess closed) {
    if (process == closed) {
      boolean again = restartWanted;
      crash();
      if (again) {
        restart();
      }
    }
  }
}
