package io.leasehold.bench.jobs;

import io.leasehold.LeaseInspector;
import io.leasehold.LeaseProvider;
import io.leasehold.LeaseSettings;
import io.leasehold.SavedCheckpoint;
import io.leasehold.bench.cluster.ClusterPlan;
import io.leasehold.group.JobGroup;
import io.leasehold.group.Schedule;
import io.leasehold.harness.process.Patience;
import io.leasehold.raft.MemberConfig;
import io.leasehold.raft.RaftLeases;
import io.leasehold.singleton.Singleton;
import io.leasehold.store.Member;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/** Jobs with {@code atLeastOnce()}, on an embedded member with default settings. */
enum LeaseholdJobs implements JobStore {
  /** One {@link JobGroup}. */
  LEASEHOLD,
  /** The same on virtual threads. */
  VIRTUAL,
  /** Each instance declares each job, which release 16 can do too. */
  SINGLE;

  private static final String GROUP = "jobs";
  private static final String PREFIX = GROUP + "/";
  private static final Duration TTL = Duration.ofSeconds(10);
  private static final Duration POLL_INTERVAL = Duration.ofMillis(100);

  @Override
  public String label() {
    return name().toLowerCase(Locale.ROOT);
  }

  @Override
  public Backend prepare(Path directory) {
    return new Backend(Member.textOf(ClusterPlan.ofThree(directory).members()), () -> {});
  }

  @Override
  public Jobs connect(String members, String id, Path directory) {
    RaftLeases leases =
        RaftLeases.start(
            MemberConfig.of("jobs", id, Member.parseAll(members), directory.resolve(id)));
    Patience.await(
        "a quorum that keeps checkpoints",
        ManyJobs.LIMIT,
        () -> resultOf(leases.inspector().findCheckpoint("none")).isPresent());
    return new Jobs() {
      @Override
      public void start(List<String> names, Duration period, Task task) {
        if (LeaseholdJobs.this == SINGLE) {
          names.forEach(name -> startSingle(leases, id, name, period, task));
        } else {
          startGroup(leases, id, names, period, task);
        }
      }

      @Override
      public void awaitStart(List<String> names) {
        awaitRecords(leases.inspector(), names);
        Patience.await(
            "a holder for each job",
            ManyJobs.LIMIT,
            () -> countHeld(leases.inspector()) == names.size());
      }
    };
  }

  private static void startSingle(
      LeaseProvider leases, String id, String name, Duration period, Task task) {
    var _ =
        Singleton.builder(leases, LeaseSettings.of(PREFIX + name, id, TTL))
            .every(period)
            .atLeastOnce()
            .start(run -> task.run(name, run.tickTime(), run.fencingToken()));
  }

  private void startGroup(
      LeaseProvider leases, String id, List<String> names, Duration period, Task task) {
    JobGroup.Builder<String> group =
        JobGroup.builder(leases, LeaseSettings.of(GROUP, id, TTL), () -> names, name -> name)
            .schedule(_ -> Schedule.every(period))
            .atLeastOnce();
    var _ =
        (this == VIRTUAL ? group.threadFactory(Thread.ofVirtual().factory()) : group)
            .start((name, run) -> task.run(name, run.tickTime(), run.fencingToken()));
  }

  /** Continues each listing at the first missing record, so that polling adds little load. */
  private static void awaitRecords(LeaseInspector store, List<String> names) {
    List<String> wanted =
        names.stream().map(PREFIX::concat).sorted(LeaseInspector.NAME_ORDER).toList();
    int found = 0;
    int limit = 1;
    while (found < wanted.size()) {
      int before = found;
      String after = found == 0 ? "" : wanted.get(found - 1);
      for (SavedCheckpoint record :
          resultOf(store.listCheckpoints(PREFIX, after, limit)).orElse(List.of())) {
        found += record.name().equals(wanted.get(found)) ? 1 : 0;
      }
      if (found - before == limit) {
        limit = LeaseInspector.CHECKPOINT_PAGE_SIZE_MAX;
      } else if (found < wanted.size()) {
        limit = 1;
        Patience.rest(POLL_INTERVAL);
      }
    }
  }

  private static long countHeld(LeaseInspector store) {
    return resultOf(store.list()).orElse(List.of()).stream()
        .filter(lease -> lease.name().startsWith(PREFIX))
        .count();
  }

  /** Returns empty after a failure. */
  private static <T> Optional<T> resultOf(CompletionStage<T> call) {
    return call.handle((result, _) -> Optional.ofNullable(result)).toCompletableFuture().join();
  }
}
