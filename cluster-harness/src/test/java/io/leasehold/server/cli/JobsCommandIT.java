package io.leasehold.server.cli;

import static io.leasehold.harness.Waiting.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.leasehold.Lease;
import io.leasehold.LeaseSettings;
import io.leasehold.group.JobGroup;
import io.leasehold.group.Schedule;
import io.leasehold.server.client.Responses;
import io.leasehold.server.wire.JobRow;
import io.leasehold.server.wire.Wire;
import io.leasehold.singleton.JobInfo;
import io.leasehold.singleton.Jobs;
import io.leasehold.singleton.Singleton;
import io.leasehold.testing.RecordedLog;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

/** Follows troubleshooting.md's steps for a failed tick, on three real members. */
@Isolated("asserts on the audit log, which all members in the JVM share")
final class JobsCommandIT {

  private static final Instant FIRST = Instant.parse("2020-01-01T00:00:00Z");
  private static final Instant SECOND = Instant.parse("2020-01-02T00:00:00Z");

  @AutoClose private final RecordedLog audit = RecordedLog.of("io.leasehold.audit");
  @AutoClose private EmbeddedCluster cluster;
  private final List<Instant> succeeded = new CopyOnWriteArrayList<>();

  private Singleton start(Instant now) {
    return Singleton.builder(
            cluster.node("n1"), LeaseSettings.of("bill", "web-1", Duration.ofMinutes(1)))
        .every(Duration.ofDays(1))
        .clock(InstantSource.fixed(now))
        .atLeastOnce()
        .start(run -> {
          if (run.tickTime().equals(SECOND)) {
            throw new IOException("no \u001b[31mrates");
          }
          succeeded.add(run.tickTime());
        });
  }

  private Run as(String identity, String... args) {
    return Run.in(cluster.environment(identity), args);
  }

  private String succeed(String... args) {
    Run run = as("ops", args);
    assertThat(run.code()).as(run.err()).isZero();
    return run.out();
  }

  private void runUntil(Instant now, JobInfo.Outcome outcome) {
    try (Singleton _ = start(now)) {
      await()
          .atMost(Duration.ofSeconds(60))
          .until(() ->
              Responses.await(Jobs.of(cluster.node("n2")).list("")).stream()
                  .anyMatch(it -> it.last().filter(last -> last.outcome() == outcome).isPresent()));
    }
  }

  @Test
  void operatorFindsTheErrorSkipsTheTickAndRepeatsAnotherAfterARestart(@TempDir Path root) {
    cluster = new EmbeddedCluster(root);
    assertThat(succeed("jobs")).isEqualTo("No job has a record.\n");
    runUntil(FIRST, JobInfo.Outcome.SUCCEEDED);
    runUntil(SECOND, JobInfo.Outcome.FAILED);
    cluster.restart();

    assertThat(as("app", "jobs").out())
        .containsPattern("bill +- +FAILING +%s +FAILED +%1$s +web-1 +%1$s +\\d+h".formatted(SECOND))
        .contains(
            "bill: the tick of " + SECOND + ": java.io.IOException; search",
            "its tick of " + SECOND)
        .doesNotContain("rates", "\u001b");
    for (String change : List.of("run", "skip", "remove")) {
      Run denied = as("app", "jobs", change, "bill");
      assertThat(denied.code()).isOne();
      assertThat(denied.err()).contains("has no right", "client-revokers").hasLineCount(1);
    }
    assertThat(audit.messages()).isEmpty();

    assertThat(succeed("jobs", "skip", "bill"))
        .startsWith("Stored a request to skip the tick of " + SECOND);
    assertThat(as("ops", "jobs", "run", "bill").err()).contains("has a pending request to skip");
    assertThat(Wire.read(succeed("jobs", "--prefix=b", "--json"), JobRow.class).request())
        .isEqualTo(new JobRow.Request(JobInfo.Request.Action.SKIP, SECOND.toString()));
    runUntil(SECOND, JobInfo.Outcome.DISMISSED);

    try (Singleton _ = start(SECOND)) {
      assertThat(succeed("jobs", "run", "bill", "--tick=2020-01-01T01:00+01:00", "--json"))
          .isEqualTo(
              "{\"name\":\"bill\",\"request\":{\"action\":\"RUN\",\"tick\":\"%s\"},\"done\":false,\"dropped\":null}\n"
                  .formatted(FIRST));
      eventually(() ->
          assertThat(succeed("jobs")).containsPattern("web-1 +IDLE +" + FIRST + " +SUCCEEDED"));
    }
    assertThat(succeeded).containsExactly(FIRST, FIRST);

    Responses.await(Jobs.of(cluster.node("n3")).run("bill"));
    assertThat(succeed("jobs", "remove", "bill"))
        .isEqualTo(
            "Dropped the pending request to run the tick of %s.\nRemoved the record of job \"bill\".\n"
                .formatted(SECOND));
    assertThat(as("ops", "jobs", "skip", "bill"))
        .isEqualTo(
            new Run(
                1,
                "",
                "leasehold jobs skip: job \"bill\" has no record; list the jobs to check its name, or start it\n"));
    await()
        .untilAsserted(() ->
            assertThat(audit.messages())
                .satisfiesExactly(
                    it ->
                        assertThat(it).contains("client ops/", "'bill/request'", "skip " + SECOND),
                    it -> assertThat(it).contains("client ops/", "run " + FIRST),
                    it -> assertThat(it).contains("n3: this process", "run " + SECOND),
                    it -> assertThat(it).contains("client ops/", "remove"),
                    it -> assertThat(it).contains("deletion of the checkpoint of lease 'bill'")));
  }

  @Test
  void operatorPausesAndResumesAFailingJobAndRemovesItsPosition(@TempDir Path root) {
    cluster = new EmbeddedCluster(root);
    runUntil(FIRST, JobInfo.Outcome.SUCCEEDED);
    assertThat(succeed("jobs", "--failing")).isEqualTo("No job is failing.\n");
    runUntil(SECOND, JobInfo.Outcome.FAILED);
    assertThat(succeed("jobs", "--failing")).contains("bill");
    assertThat(as("app", "jobs", "pause", "bill").err()).contains("no right to change a job");
    assertThat(as("ops", "jobs", "pause", "bil").err()).contains("has no record");

    try (Singleton _ = start(SECOND)) {
      assertThat(succeed("jobs", "pause", "bill")).startsWith("Paused job").contains("seven days");
    }
    assertThat(succeed("jobs"))
        .containsPattern("bill +- +PAUSED")
        .containsPattern("bill: paused since \\S+ by ");
    assertThat(as("app", "jobs", "resume", "--prefix=b").err()).contains("no right");
    assertThat(succeed("jobs", "resume", "--prefix=b")).startsWith("Resumed 1 of 1 jobs");
    assertThat(succeed("jobs", "pause", "--prefix=b", "--json"))
        .isEqualTo("{\"name\":\"bill\",\"changed\":true,\"error\":null}\n");
    await()
        .untilAsserted(() ->
            assertThat(audit.messages())
                .allMatch(it -> it.contains("client ops/") && it.contains("'bill/pause'"))
                .map(it -> it.contains("1 pause"))
                .containsExactly(true, false, true));

    Lease position =
        cluster.node("n1").lease(LeaseSettings.of("bill/position", "tick", Duration.ofMinutes(1)));
    Responses.await(position.acquire());
    position.checkpoint(position.fencingToken().orElseThrow()).save("7");
    Responses.await(position.release());
    assertThat(succeed("jobs", "remove", "bill"))
        .contains("Removed its pause", "Kept its position");
    assertThat(succeed("jobs", "remove", "bill", "--position"))
        .isEqualTo("Job \"bill\" has no record.\nDeleted its position.\n");
    assertThat(Responses.await(cluster.node("n1").inspector().listCheckpoints("", "", 9)))
        .isEmpty();
  }

  @Test
  void commandsOfTheTenantsPagePauseAGroupFindItsFailingKeyAndResumeIt(@TempDir Path root)
      throws IOException {
    List<String> commands =
        Files.readAllLines(Path.of("../docs/tenants.md")).stream()
            .filter(line -> line.startsWith("leasehold "))
            .toList();
    assertThat(commands).hasSize(3);
    cluster = new EmbeddedCluster(root);
    LeaseSettings settings = LeaseSettings.of("report", "web-1", Duration.ofMinutes(1));
    try (JobGroup _ =
        JobGroup.builder(cluster.node("n1"), settings, () -> List.of("acme", "beta"), key -> key)
            .schedule(_ -> Schedule.every(Duration.ofDays(1)))
            .clock(InstantSource.fixed(FIRST))
            .atLeastOnce()
            .start((key, _) -> {
              if (key.equals("beta")) {
                throw new IOException("no rates");
              }
            })) {
      eventually(() -> assertThat(succeed("jobs")).contains("SUCCEEDED", "FAILED"));

      assertThat(linesOf(commands.get(0))).singleElement().asString().startsWith("Paused 2 of 2");
      assertThat(linesOf(commands.get(1))).singleElement().asString().startsWith("report/beta");
      assertThat(succeed("jobs", "--failing")).isEqualTo("No job is failing.\n");
      assertThat(linesOf(commands.get(2))).singleElement().asString().startsWith("Resumed 2 of 2");
      assertThat(succeed("jobs", "--failing")).contains("report/beta").doesNotContain("acme");
    }
  }

  /** Runs {@code leasehold ARGUMENTS}, with an optional {@code | grep TEXT}. */
  private List<String> linesOf(String command) {
    String[] stages = command.substring("leasehold ".length()).split(" \\| grep ", -1);
    return succeed(stages[0].split(" ", -1))
        .lines()
        .filter(line -> stages.length == 1 || line.contains(stages[1]))
        .toList();
  }

  @Test
  void recordInTheFutureIsRemovedOnlyByForceAndAWrongTimeIsRefused(@TempDir Path root) {
    cluster = new EmbeddedCluster(root);
    runUntil(Instant.parse("2999-01-01T00:00:00Z"), JobInfo.Outcome.SUCCEEDED);
    try (Singleton _ = start(FIRST)) {
      succeed("jobs", "run", "bill", "--tick=2020-01-01T00:00+01:00");
      eventually(() ->
          assertThat(succeed("jobs")).contains("refused to run 2019-12-31T23:00:00Z", "--force"));
    }

    Run kept = as("ops", "jobs", "remove", "bill");
    assertThat(kept.code()).isOne();
    assertThat(kept.err()).contains("until 2999-01-01T00:00:00Z", "--force");
    assertThat(succeed("jobs", "remove", "bill", "--force")).startsWith("Removed the record");
  }

  @Test
  void badArgumentsAreUsageErrorsBeforeAnyConnection() {
    assertThat(
            List.of(
                Run.of("jobs", "run", "bill", "--tick=2020-01-01T03:00"),
                Run.of("jobs", "--prefix=b", "remove", "bill"),
                Run.of("jobs", "skip", " "),
                Run.of("jobs", "pause"),
                Run.of("jobs", "pause", "--prefix="),
                Run.of("jobs", "resume", "bill", "--prefix=b")))
        .allSatisfy(run -> assertThat(run.code()).isEqualTo(2))
        .map(Run::err)
        .satisfiesExactly(
            it -> assertThat(it).contains("is not a time with an offset"),
            it -> assertThat(it).contains("--prefix must follow 'remove'"),
            it -> assertThat(it).contains("NAME must not be blank"),
            it -> assertThat(it).contains("either NAME or a --prefix"),
            it -> assertThat(it).contains("either NAME or a --prefix"),
            it -> assertThat(it).contains("either NAME or a --prefix"));
  }
}
