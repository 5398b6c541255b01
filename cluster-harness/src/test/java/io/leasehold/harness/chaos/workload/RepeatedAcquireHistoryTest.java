package io.leasehold.harness.chaos.workload;

import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.LeaseEvent.Kind;
import io.leasehold.harness.check.HistoryChecker;
import io.leasehold.harness.check.Rule;
import io.leasehold.harness.check.Violation;
import io.leasehold.harness.check.history.Handle;
import io.leasehold.harness.check.history.HistoryEvent.Invoke;
import io.leasehold.harness.check.history.HistoryEvent.Watched;
import io.leasehold.harness.check.history.HistoryHeader;
import io.leasehold.harness.check.history.HistoryWriter;
import io.leasehold.harness.check.history.HttpOwners;
import io.leasehold.server.wire.Wire;
import io.leasehold.time.VirtualTime;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/** Which grants the history of a repeated acquire explains, although no response reported them. */
final class RepeatedAcquireHistoryTest {

  private static final Duration TTL = Duration.ofSeconds(5);
  private static final Handle HANDLE = new Handle("c1", 1, HttpOwners.name("c1", 4), "printer");
  private static final Map<String, Object> QUEUED = Map.of("acquired", false, "queued", true);
  private static final Map<String, Object> GRANTED = Map.of("acquired", true, "fencingToken", 9);

  /** With this seed, the first two requests are neither duplicated nor dropped. */
  private static final long SEED = 3;

  @TempDir Path directory;

  @Test
  void queuePositionExplainsAGrantThatIsRevokedBeforeTheNextRequest() throws Exception {
    assertThat(violationsWithUnreportedGrant(List.of(QUEUED, GRANTED), true))
        .doesNotContain(Rule.S10);
  }

  @Test
  void queuePositionExplainsNoGrantThatEndsWithoutACause() throws Exception {
    assertThat(violationsWithUnreportedGrant(List.of(QUEUED, GRANTED), false)).contains(Rule.S10);
  }

  @Test
  void singleGrantedRequestExplainsNoOtherToken() throws Exception {
    assertThat(violationsWithUnreportedGrant(List.of(GRANTED), false)).contains(Rule.S10);
  }

  private List<Rule> violationsWithUnreportedGrant(
      List<Map<String, Object>> responses, boolean revoked) throws Exception {
    Path file = directory.resolve("history.jsonl");
    HistoryHeader header =
        HistoryHeader.of(1, "test", List.of("c1"), HistoryHeader.Parameters.defaults());
    try (HistoryWriter writer = HistoryWriter.create(file, header)) {
      VirtualTime time = new VirtualTime();
      long origin = time.nanos();
      Recorder recorder = new Recorder(writer, () -> time.nanos() - origin, 1);
      Queue<Consumer<JsonNode>> requests = new ArrayDeque<>();
      new RepeatedAcquire(
              HANDLE,
              TTL,
              recorder,
              new Mix(SEED, Duration.ZERO),
              (_, _, onResponse, _) -> requests.add(onResponse))
          .start((_, _) -> {});
      time.advance(Duration.ofSeconds(1));
      recorder.write(
          new Watched(recorder.now(), "c1", 1, Kind.GRANTED, "printer", HANDLE.owner(), "c1", 7));
      if (revoked) {
        recorder.write(Invoke.revoke(recorder.now(), recorder.nextCall(), HANDLE, 7));
      }
      for (Map<String, Object> response : responses) {
        time.advance(Duration.ofMillis(100));
        requests.remove().accept(Wire.read(Wire.text(response), JsonNode.class));
      }
      assertThat(requests).as("duplicates and repeats of dropped requests").isEmpty();
    }
    return HistoryChecker.check(file).verdict().violations().stream().map(Violation::rule).toList();
  }
}
