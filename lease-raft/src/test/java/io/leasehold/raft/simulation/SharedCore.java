package io.leasehold.raft.simulation;

import java.util.ArrayDeque;
import java.util.Queue;

/**
 * A quarter of a core, which the thread of a member's client port shares with the log. Every
 * connection, request and command takes time, even if its client has given up. The costs are
 * assumptions, chosen so that a member serves about 700 idle clients.
 */
final class SharedCore {
  private static final long CONNECTION_NANOS = 12_000_000;
  private static final long REQUEST_NANOS = 1_500_000;
  private static final long BATCH_NANOS = 500_000;
  private static final long COMMAND_NANOS = 700_000;

  private final World world;
  private final Queue<Job> connections = new ArrayDeque<>();
  private final Queue<Job> port = new ArrayDeque<>();
  private final Queue<Job> log = new ArrayDeque<>();

  /** The requests that the port serves before it accepts the next connection. */
  private int restOfTurn;

  /** How much more time the port has had than the log, while both were busy. */
  private long portLeadNanos;

  private boolean busy;

  private record Job(long nanos, Runnable then) {}

  SharedCore(World world) {
    this.world = world;
  }

  void accept(Runnable then) {
    add(connections, new Job(CONNECTION_NANOS, then));
  }

  void serve(Runnable then) {
    add(port, new Job(REQUEST_NANOS, then));
  }

  /** A response waits for the port's thread too. Its cost is part of the request's. */
  void afterTurn(Runnable then) {
    add(port, new Job(0, then));
  }

  void append(int commands, Runnable then) {
    add(log, new Job(BATCH_NANOS + commands * COMMAND_NANOS, then));
  }

  private void add(Queue<Job> queue, Job job) {
    queue.add(job);
    if (!busy) {
      runNext();
    }
  }

  private void runNext() {
    boolean portWaits = !port.isEmpty() || !connections.isEmpty();
    busy = portWaits || !log.isEmpty();
    if (!busy) {
      return;
    }
    boolean both = portWaits && !log.isEmpty();
    boolean forPort = both ? portLeadNanos <= 0 : portWaits;
    Job job = forPort ? nextOfPort() : log.remove();
    portLeadNanos = both ? portLeadNanos + (forPort ? job.nanos() : -job.nanos()) : 0;
    world.after(
        job.nanos(),
        () -> {
          job.then().run();
          runNext();
        });
  }

  private Job nextOfPort() {
    if (restOfTurn == 0 && !connections.isEmpty()) {
      restOfTurn = port.size();
      return connections.remove();
    }
    restOfTurn = Math.max(0, restOfTurn - 1);
    return port.remove();
  }
}
