package io.leasehold.bench.waits;

import io.leasehold.LeaseSettings;
import io.leasehold.TimedLease;
import io.leasehold.bench.cluster.BenchLog;
import io.leasehold.bench.process.Commands;
import io.leasehold.raft.MemberConfig;
import io.leasehold.raft.RaftLeases;
import io.leasehold.singleton.Singleton;
import io.leasehold.store.Member;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/**
 * A member with default settings that runs jobs for {@link DueJobs}. It is a single class and uses
 * only {@link Commands} and released API, so it also runs on an earlier release's harness jar.
 */
final class JobsNode {

  static final Duration PERIOD = Duration.ofSeconds(20);
  private static final Duration TTL = Duration.ofSeconds(10);

  private final RaftLeases leases;
  private final String id;
  private final List<Object> retained = new ArrayList<>();
  private final Queue<String> starts = new ConcurrentLinkedQueue<>();
  private final AtomicLong losses = new AtomicLong();
  private volatile boolean closing;

  private JobsNode(RaftLeases leases, String id) {
    this.leases = leases;
    this.id = id;
  }

  /** Arguments: node id, members, and the parent of the data directories. */
  public static void main(String[] args) throws IOException {
    String id = args[0];
    BenchLog.toFile(Path.of(args[2], id + ".log"));
    try (RaftLeases leases =
        RaftLeases.start(
            MemberConfig.of("jobs", id, Member.parseAll(args[1]), Path.of(args[2], id)))) {
      Commands.serve(new JobsNode(leases, id)::run);
    }
  }

  private Object run(String[] words) {
    return switch (words[0]) {
      case "serves" -> leases.health().toCompletableFuture().join().serves();
      case "jobs" -> startJobs(Integer.parseInt(words[1]), Instant.parse(words[2]));
      case "locks" -> startLocks(Integer.parseInt(words[1]), Instant.parse(words[2]));
      case "starts" -> String.join(" ", starts);
      case "close" -> close();
      case "losses" -> losses.get();
      default -> throw new IllegalArgumentException("Unknown command: " + words[0]);
    };
  }

  private boolean close() {
    closing = true;
    leases.close();
    return true;
  }

  private int startJobs(int count, Instant firstTick) {
    Duration offset = Duration.ofMillis(firstTick.toEpochMilli() % PERIOD.toMillis());
    for (int i = 0; i < count; i++) {
      String name = "job-" + i;
      retained.add(
          Singleton.builder(leases, countingLosses(name))
              .every(PERIOD, offset)
              .start(context -> started(name, context.tickTime())));
    }
    return count;
  }

  /** Makes ShedLock's calls at two ticks, while the member holds one ordinary lease. */
  private int startLocks(int count, Instant firstTick) {
    leases.lease(countingLosses("held-" + id)).acquire().toCompletableFuture().join();
    for (Instant tick : List.of(firstTick, firstTick.plus(PERIOD))) {
      long delay = Duration.between(Instant.now(), tick).toMillis();
      CompletableFuture.delayedExecutor(delay, TimeUnit.MILLISECONDS)
          .execute(
              () -> {
                for (int i = 0; i < count && !closing; i++) {
                  lock("job-" + i, tick);
                }
              });
    }
    return count;
  }

  /** Shortens the lock after the run, as {@code lockAtLeastFor} does. */
  private void lock(String name, Instant tick) {
    TimedLease lock = leases.timedLease(name, id).orElseThrow();
    var unused =
        lock.acquire(Duration.ofMinutes(1))
            .thenCompose(
                acquired -> {
                  if (!acquired) {
                    return CompletableFuture.completedFuture(false);
                  }
                  started(name, tick);
                  return lock.expireAfter(PERIOD.dividedBy(4));
                });
  }

  private LeaseSettings countingLosses(String name) {
    LeaseSettings settings = LeaseSettings.of(name, id, TTL);
    retained.add(leases.lease(settings).onLost(lost -> losses.addAndGet(closing ? 0 : 1)));
    return settings;
  }

  /** Records {@code JOB@TICK=DELAY}, with the delay in milliseconds. */
  private void started(String job, Instant tick) {
    starts.add(job + "@" + tick + "=" + Duration.between(tick, Instant.now()).toMillis());
  }
}
