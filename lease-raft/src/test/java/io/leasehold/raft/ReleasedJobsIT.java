package io.leasehold.raft;

import static io.leasehold.testing.Waits.LIMIT;
import static io.leasehold.testing.Waits.awaitAsserted;
import static io.leasehold.testing.Waits.awaitUntil;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import io.leasehold.Lease;
import io.leasehold.LeaseSettings;
import io.leasehold.singleton.JobInfo;
import io.leasehold.singleton.JobInfo.Outcome;
import io.leasehold.singleton.JobInfo.Request;
import io.leasehold.singleton.JobInfo.Result;
import io.leasehold.singleton.Jobs;
import io.leasehold.singleton.Singleton;
import io.leasehold.singleton.SingletonTask;
import io.leasehold.store.FreeMembers;
import io.leasehold.testing.ZipFixtures;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Jobs continue from the records and requests that release 16 stored with {@link #write}. Never
 * change a fixture; add one for each new format.
 */
final class ReleasedJobsIT {

  private static final Duration TTL = Duration.ofHours(1);
  private static final Instant ONE = Instant.parse("2027-01-01T01:00:00Z");
  private static final Instant TWO = Instant.parse("2027-01-01T02:00:00Z");
  private static final Instant THREE = Instant.parse("2027-01-01T03:00:00Z");
  private static final Instant FOUR = Instant.parse("2027-01-01T04:00:00Z");
  private static final Instant WRITTEN = ONE.plusSeconds(30);
  private static final Instant NOW = THREE.plusSeconds(30);

  private static final List<String> JOBS = List.of("done", "failed", "remove", "run", "skip");
  private static final Set<String> AT_LEAST_ONCE = Set.of("failed", "remove", "skip");
  private static final Set<String> FAILING = Set.of("failed", "skip");

  @TempDir Path root;

  /**
   * Writes a data directory and its backup. Each job has tried the tick of one o'clock, and three
   * are named after their pending request.
   */
  static void write(Path directory, Path backup) {
    try (RaftLeases member = RaftLeases.start(config("fixture", directory))) {
      Jobs jobs = Jobs.of(member, InstantSource.fixed(WRITTEN));
      for (String name : JOBS) {
        try (var _ = start(member, name, ONE.minusSeconds(30), _ -> {})) {
          awaitUntil(() -> !get(jobs.list(name)).isEmpty());
        }
        SingletonTask task =
            _ -> {
              if (FAILING.contains(name)) {
                throw new IllegalStateException("keine Verbindung für " + name);
              }
            };
        try (var _ = start(member, name, WRITTEN, task)) {
          awaitUntil(() -> get(jobs.list(name)).getFirst().last().isPresent());
        }
      }
      get(jobs.run("run"));
      get(jobs.skip("skip"));
      // Only the removal of a held job is a request.
      Lease holder = member.lease(LeaseSettings.of("remove", "old", TTL));
      get(holder.acquire(LIMIT));
      get(jobs.remove("remove"));
      get(holder.release());
      get(member.admin().backup(backup));
    }
  }

  @Test
  void jobsOfADataDirectoryRunTheirOwedTicksAndActOnTheirRequests() throws IOException {
    ZipFixtures.unpack(ReleasedJobsIT.class, "jobs-aadfe0c.zip", root);

    try (RaftLeases member = RaftLeases.start(config("fixture", root))) {
      assertHoldsTheRecords(member);
      assertThat(list(member, ""))
          .map(job -> job.request().orElse(null))
          .containsExactly(
              null,
              null,
              new Request(Request.Action.REMOVE, Optional.empty()),
              new Request(Request.Action.RUN, Optional.of(ONE)),
              new Request(Request.Action.SKIP, Optional.of(ONE)));

      assertThat(catchUp(member, "done")).containsExactly(THREE);
      assertThat(catchUp(member, "failed")).containsExactly(ONE, TWO, THREE);
      assertThat(catchUp(member, "remove")).isEmpty();
      assertThat(catchUp(member, "run")).containsExactlyInAnyOrder(ONE, THREE);
      assertThat(catchUp(member, "skip")).containsExactly(TWO, THREE);
    }
  }

  @Test
  void restoreKeepsTheRecordsAndDropsTheRequests() throws IOException {
    Path backup = root.resolve("backup.zip");
    try (InputStream in = ReleasedJobsIT.class.getResourceAsStream("jobs-backup-aadfe0c.zip")) {
      Files.copy(in, backup);
    }
    MemberConfig config = config("restored", root.resolve("n1"));
    RaftLeases.restore(backup, config, Duration.ZERO);

    try (RaftLeases member = RaftLeases.start(config)) {
      assertHoldsTheRecords(member);
      assertThat(list(member, "")).allMatch(job -> job.request().isEmpty());

      // Without atLeastOnce(), the due ticks are skipped, because they may have run.
      assertThat(catchUp(member, "done")).isEmpty();
      assertThat(catchUp(member, "failed")).containsExactly(ONE, TWO, THREE);
      assertThat(catchUp(member, "remove")).containsExactly(TWO, THREE);
      assertThat(catchUp(member, "run")).isEmpty();
      assertThat(catchUp(member, "skip")).containsExactly(ONE, TWO, THREE);
    }
  }

  private static void assertHoldsTheRecords(RaftLeases member) {
    Result succeeded = new Result(ONE, Outcome.SUCCEEDED, WRITTEN, "n1", "");

    assertThat(list(member, ""))
        .extracting(
            JobInfo::name, job -> job.last().orElseThrow(), job -> job.nextTick().orElseThrow())
        .containsExactly(
            tuple("done", succeeded, TWO),
            tuple("failed", failure("failed"), ONE),
            tuple("remove", succeeded, TWO),
            tuple("run", succeeded, TWO),
            tuple("skip", failure("skip"), ONE));
  }

  private static Result failure(String job) {
    String error = "java.lang.IllegalStateException: keine Verbindung für " + job;
    return new Result(ONE, Outcome.FAILED, WRITTEN, "n1", error);
  }

  /** Runs a job until it owes nothing, and returns the ticks that ran. */
  private static List<Instant> catchUp(RaftLeases member, String name) {
    List<Instant> ticks = new CopyOnWriteArrayList<>();
    try (var _ = start(member, name, NOW, context -> ticks.add(context.tickTime()))) {
      awaitAsserted(() ->
          assertThat(list(member, name))
              .extracting(JobInfo::nextTick, JobInfo::runningTick, JobInfo::request)
              .containsExactly(tuple(Optional.of(FOUR), Optional.empty(), Optional.empty())));
    }
    return ticks;
  }

  private static Singleton start(RaftLeases member, String name, Instant now, SingletonTask task) {
    Singleton.Builder job =
        Singleton.builder(member, LeaseSettings.of(name, "n1", TTL))
            .every(Duration.ofHours(1))
            .clock(InstantSource.fixed(now));
    return (AT_LEAST_ONCE.contains(name) ? job.atLeastOnce() : job).start(task);
  }

  private static List<JobInfo> list(RaftLeases member, String prefix) {
    return get(Jobs.of(member, InstantSource.fixed(NOW)).list(prefix));
  }

  private static MemberConfig config(String cluster, Path directory) {
    return MemberConfig.of(cluster, "n1", List.of(FreeMembers.named("n1")), directory)
        .withRequestTimeout(LIMIT);
  }

  private static <T> T get(CompletionStage<T> stage) {
    return stage.toCompletableFuture().join();
  }
}
