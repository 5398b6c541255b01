package io.leasehold.harness.chaos.workload;

import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.harness.check.HistoryChecker;
import io.leasehold.harness.check.Rule;
import io.leasehold.harness.check.Violation;
import io.leasehold.harness.check.history.HistoryEvent.Mark;
import io.leasehold.harness.check.history.HistoryHeader;
import io.leasehold.harness.check.history.HistoryWriter;
import io.leasehold.internal.text.DurationText;
import io.leasehold.server.wire.Wire;
import io.leasehold.time.VirtualTime;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.JsonNode;

/** The checker finds a server's defects in what the HTTP holders record. */
final class HttpHolderTest {

  private static final Duration TTL = Duration.ofSeconds(2);
  private static final List<String> CLIENTS = List.of("c1", "c2");

  enum Defect {
    NONE,
    OVERSTATES_GRANT,
    OVERSTATES_RENEWAL,
    EXPIRES_EARLY,
    RENEWS_AFTER_RELEASE,
    REVIVES_FOR_A_DUPLICATE,
    REJECTS_RENEWALS,
    UNAVAILABLE
  }

  @TempDir Path directory;
  private final VirtualTime time = new VirtualTime();

  @Test
  void correctServerViolatesNoRule() throws Exception {
    assertThat(violatedRules(Defect.NONE)).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({
    "OVERSTATES_GRANT, S1",
    "OVERSTATES_RENEWAL, S1",
    "EXPIRES_EARLY, S5",
    "RENEWS_AFTER_RELEASE, S3",
    "REVIVES_FOR_A_DUPLICATE, S3",
    "REJECTS_RENEWALS, L2",
    "REJECTS_RENEWALS, L6",
    "UNAVAILABLE, L6"
  })
  void eachServerDefectViolatesTheExpectedRule(Defect defect, Rule rule) throws Exception {
    assertThat(violatedRules(defect)).contains(rule);
  }

  private List<Rule> violatedRules(Defect defect) throws Exception {
    Path file = directory.resolve("history.jsonl");
    HistoryHeader header =
        new HistoryHeader(
            HistoryHeader.FORMAT,
            1,
            "test",
            "",
            CLIENTS,
            HistoryHeader.Parameters.defaults(),
            Map.of(HistoryHeader.HTTP_NOTE, String.join(",", CLIENTS)));
    try (HistoryWriter writer = HistoryWriter.create(file, header)) {
      long origin = time.nanos();
      Recorder recorder = new Recorder(writer, () -> time.nanos() - origin, 1);
      Server server = new Server(defect);
      Mix mix = new Mix(1, Duration.ZERO);
      Throttle throttle = new Throttle(TTL, time, new SplittableRandom(1));
      var _ = throttle.measure(() -> CompletableFuture.completedFuture(true));
      for (String client : CLIENTS) {
        new HttpHolder(
                "printer",
                new HttpHolder.Context(
                    client,
                    1,
                    TTL,
                    server,
                    recorder,
                    time,
                    mix,
                    throttle,
                    new GuardedCounter(directory)))
            .start();
      }
      writer.append(new Mark(0, Mark.What.FAULTS_OVER));
      time.advance(Duration.ofMinutes(2));
      writer.append(new Mark(recorder.now(), Mark.What.DRAIN));
    }
    Set<Rule> needJavaHolders = Set.of(Rule.L3, Rule.L4, Rule.L5);
    return HistoryChecker.check(file).verdict().violations().stream()
        .map(Violation::rule)
        .filter(rule -> !needJavaHolders.contains(rule))
        .toList();
  }

  /** Serves one lease. A hold's id is its token. */
  private final class Server implements LeaseEndpoint {
    private static final Duration LATENCY = Duration.ofMillis(5);

    private final Defect defect;
    private long token;
    private String grantedTo = "";
    private long expiry = time.nanos();

    Server(Defect defect) {
      this.defect = defect;
    }

    @Override
    public CompletionStage<JsonNode> post(
        String lease, String action, Map<String, String> body, Duration timeout) {
      if (defect == Defect.UNAVAILABLE) {
        return CompletableFuture.failedFuture(new IOException("503"));
      }
      long sent = time.nanos();
      CompletionStage<Map<String, Object>> response =
          switch (action) {
            case "acquire" ->
                acquire(
                    sent,
                    DurationText.parseMillis(body.get("wait")),
                    body.getOrDefault("requestId", ""));
            case "renew" -> delay().thenApply(_ -> renew(sent, body.get("holdId")));
            default -> delay().thenApply(_ -> release());
          };
      return response.thenApply(fields -> Wire.read(Wire.text(fields), JsonNode.class));
    }

    private CompletionStage<Map<String, Object>> acquire(long sent, Duration wait, String id) {
      return delay()
          .thenCompose(_ -> {
            boolean repeated =
                !id.isEmpty()
                    && id.equals(grantedTo)
                    && (isHeld() || defect == Defect.REVIVES_FOR_A_DUPLICATE);
            if (repeated || !isHeld()) {
              token += repeated ? 0 : 1;
              grantedTo = id;
              return CompletableFuture.completedFuture(
                  extend("acquired", sent, Defect.OVERSTATES_GRANT));
            }
            return time.nanos() - sent < wait.toNanos()
                ? acquire(sent, wait, id)
                : CompletableFuture.completedFuture(
                    Map.of("acquired", false, "queued", wait.toMillis() > 0));
          });
    }

    private Map<String, Object> renew(long sent, String id) {
      boolean current = isHeld() && Long.parseLong(id) == token;
      if (!current && defect == Defect.RENEWS_AFTER_RELEASE) {
        return Map.of("alive", true, "fencingToken", Long.parseLong(id), "validMillis", 1);
      }
      return current && defect != Defect.REJECTS_RENEWALS
          ? extend("alive", sent, Defect.OVERSTATES_RENEWAL)
          : Map.of("alive", false);
    }

    private Map<String, Object> release() {
      expiry = time.nanos();
      return Map.of("released", true);
    }

    private Map<String, Object> extend(String result, long sent, Defect overstating) {
      expiry = time.nanos() + TTL.toNanos() / (defect == Defect.EXPIRES_EARLY ? 2 : 1);
      long valid = Duration.ofNanos(expiry - sent).toMillis() + (defect == overstating ? 50 : 0);
      return Map.of(result, true, "holdId", token, "fencingToken", token, "validMillis", valid);
    }

    private boolean isHeld() {
      return time.nanos() - expiry < 0;
    }

    private CompletionStage<Boolean> delay() {
      CompletableFuture<Boolean> elapsed = new CompletableFuture<>();
      var _ = time.schedule(LATENCY, () -> elapsed.complete(true));
      return elapsed;
    }
  }
}
