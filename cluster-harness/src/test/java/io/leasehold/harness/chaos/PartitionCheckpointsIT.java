package io.leasehold.harness.chaos;

import static io.leasehold.harness.chaos.workload.CountingMemberMain.PARTITIONS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.leasehold.harness.chaos.workload.CountingMemberMain;
import io.leasehold.harness.check.HistoryChecker;
import io.leasehold.harness.check.Rule;
import io.leasehold.harness.check.Verdict;
import io.leasehold.harness.check.history.HistoryEvent;
import io.leasehold.harness.check.history.HistoryEvent.CheckpointCall;
import io.leasehold.harness.check.history.HistoryEvent.CheckpointRead;
import io.leasehold.harness.check.history.HistoryEvent.CheckpointSave;
import io.leasehold.harness.check.history.HistoryEvent.Outcome;
import io.leasehold.harness.check.history.HistoryHeader;
import io.leasehold.harness.check.history.HistoryReader;
import io.leasehold.harness.process.FreePorts;
import io.leasehold.harness.process.Program;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

/**
 * On three member processes, 100 partitions count upwards in their checkpoints through faults. Each
 * fault lasts until its effect is seen, so nothing depends on the machine's speed. Rule S27 then
 * checks every read and save.
 */
@Isolated
@DisabledOnOs(value = OS.WINDOWS, disabledReason = "sends signals")
final class PartitionCheckpointsIT {

  private static final List<String> MEMBERS = List.of("n1", "n2", "n3");
  private static final Duration LIMIT = Duration.ofMinutes(3);
  private static final String INSTALLED = "snapshot of the leader installed";

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  private Path directory;

  private final List<Integer> ports = FreePorts.find(MEMBERS.size());
  private final Map<String, Worker> workers = new HashMap<>();
  private final Map<String, Integer> runs = new HashMap<>();

  @AfterEach
  void killMembers() {
    workers.keySet().forEach(this::kill);
  }

  @Test
  void noSaveIsLostAndNoFormerHolderSaves() throws Exception {
    start(MEMBERS);

    for (String victim : List.of("n1", "n2")) { // the leader, and then a follower
      lead("n1");
      awaitShares();
      kill(victim);
      awaitProgress("n3");
      start(List.of(victim));

      lead("n1");
      pausePastTheTtl(victim);
    }

    awaitShares();
    MEMBERS.forEach(this::kill);
    start(MEMBERS);

    catchUpFromASnapshot();

    killMembers();
    List<HistoryEvent> events = new ArrayList<>();
    for (String id : MEMBERS) {
      for (int run = 1; run <= runs.get(id); run++) {
        events.addAll(calls(id, run));
      }
    }
    Verdict verdict =
        HistoryChecker.check(
                HistoryHeader.of(0, "test", MEMBERS, HistoryHeader.Parameters.defaults()), events)
            .verdict();
    assertThat(verdict.violations()).isEmpty();
    assertThat(verdict.rules().get(Rule.S27).judged()).isGreaterThan(PARTITIONS);
  }

  /** The others can take the victim's partitions only once its leases have expired. */
  private void pausePastTheTtl(String victim) throws IOException {
    awaitShares();
    workers.get(victim).signal("STOP");
    awaitProgress("n3");
    long resumedAt = System.nanoTime();
    workers.get(victim).signal("CONT");
    eventually(() ->
        assertThat(calls(victim, runs.get(victim)))
            .as("a former holder has tried to save")
            .anyMatch(call ->
                call instanceof CheckpointSave save
                    && save.before() > resumedAt
                    && save.outcome() == Outcome.FAIL));
  }

  /** Afterwards, n3 leads with the table that it was sent, and its tasks read from that table. */
  private void catchUpFromASnapshot() throws IOException {
    awaitShares();
    kill("n3");
    awaitProgress("n1");
    // A log is purged by whole segments, up to the second-newest snapshot. A new term closes one.
    for (String leader : List.of("n1", "n2", "n1", "n2")) {
      lead(leader);
      awaitProgress(leader);
      eventually(() -> ask("n1", "snapshot"));
      eventually(() -> ask("n2", "snapshot"));
    }
    start(List.of("n3"));
    eventually(() -> assertThat(log("n3", runs.get("n3"))).content().contains(INSTALLED));
    lead("n3");
    kill("n1");
    awaitProgress("n3");
    eventually(() ->
        assertThat(calls("n3", runs.get("n3")))
            .anyMatch(call -> call instanceof CheckpointRead read && read.count() > 0));
  }

  private void start(List<String> ids) throws IOException {
    String members = "n1=127.0.0.1:%s,n2=127.0.0.1:%s,n3=127.0.0.1:%s".formatted(ports.toArray());
    for (String id : ids) {
      int run = runs.merge(id, 1, Integer::sum);
      Program member =
          ChaosPrograms.small(CountingMemberMain.class, 256)
              .classPath(System.getProperty("java.class.path"))
              .arguments(id, run, members, directory.resolve(id), history(id, run));
      workers.put(id, Worker.start(member, log(id, run), System::nanoTime));
    }
    awaitProgress(ids.getFirst());
  }

  private void kill(String id) {
    if (workers.get(id).isAlive()) {
      workers.get(id).kill();
    }
    assertThat(workers.get(id).endsWithin(LIMIT)).as("%s has exited", id).isTrue();
  }

  private void lead(String id) {
    eventually(() -> ask(id, "lead"));
  }

  /** Waits until every member runs about a third of the partitions, so that a fault hits some. */
  private void awaitShares() {
    eventually(() -> {
      for (String id : MEMBERS) {
        assertThat(Integer.parseInt(ask(id, "running"))).as(id).isGreaterThan(PARTITIONS / 4);
      }
    });
  }

  /** Waits until every count has grown by more than the one save that a victim had in flight. */
  private void awaitProgress(String through) {
    List<Long> before = new ArrayList<>();
    eventually(() -> before.addAll(counts(through)));
    eventually(() -> {
      List<Long> now = counts(through);
      for (int i = 0; i < PARTITIONS; i++) {
        assertThat(now.get(i)).as("count %s of %s", i, now).isGreaterThan(before.get(i) + 1);
      }
    });
  }

  private List<Long> counts(String through) throws IOException {
    String[] counts = ask(through, "counts").split(",", -1);
    assertThat(counts).hasSize(PARTITIONS);
    return Stream.of(counts).map(Long::valueOf).toList();
  }

  private String ask(String id, String request) throws IOException {
    String response = workers.get(id).ask(request, LIMIT);
    assertThat(response).as("%s: %s", id, request).startsWith("ok ");
    return response.substring("ok ".length());
  }

  private List<CheckpointCall> calls(String id, int run) throws Exception {
    List<CheckpointCall> calls = new ArrayList<>();
    HistoryReader.readFragment(history(id, run), event -> calls.add((CheckpointCall) event));
    return calls;
  }

  private Path history(String id, int run) {
    return directory.resolve(id + "-" + run + ".jsonl");
  }

  private Path log(String id, int run) {
    return directory.resolve(id + "-" + run + ".log");
  }

  private static void eventually(ThrowingRunnable assertion) {
    await()
        .atMost(LIMIT)
        .pollDelay(Duration.ZERO)
        .pollInterval(Duration.ofMillis(300))
        .untilAsserted(assertion);
  }
}
