package io.leasehold.harness.check;

import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.harness.check.history.Handle;
import io.leasehold.harness.check.history.HistoryEvent;
import io.leasehold.harness.check.history.HistoryEvent.Invoke;
import io.leasehold.harness.check.history.HistoryEvent.Return;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** The HTML report is self-contained and includes the run's data. */
class HtmlReportTest {

  private static final Pattern DATA =
      Pattern.compile(
          "<script type=\"application/json\" id=\"data\">(.*?)</script>", Pattern.DOTALL);

  @TempDir Path folder;

  @Test
  void reportLoadsNoExternalResources() throws Exception {
    String page = report(SimulatedRun.events(1, 20, 2));

    assertThat(page).doesNotContain("http://", "https://", "src=", "@import", "/*DATA*/");
  }

  @Test
  void reportContainsHoldsFaultsAndViolations() throws Exception {
    List<HistoryEvent> events = SimulatedRun.events(1, 30, 2);

    JsonNode data =
        data(report(Histories.reportAgain(events, Histories.losses(events).getFirst())));

    assertThat(data.get("leases")).hasSize(2);
    assertThat(data.at("/leases/0/holds").size()).isPositive();
    assertThat(data.get("faults").size()).isPositive();
    assertThat(data.get("lives").size()).isPositive();
    assertThat(data.at("/violations/0/rule").asString()).isEqualTo("S6");
    assertThat(data.at("/violations/0/evidence").size()).isEqualTo(3);
    assertThat(data.at("/violations/0/around").size()).isPositive();
    assertThat(data.at("/series/latencies/0/p50").asLong()).isPositive();
  }

  @Test
  void periodOfAViolationCoversDistantEvidence() throws Exception {
    for (var history : List.of(Histories.distantRejections(), Histories.distantLostSave())) {
      JsonNode violation = data(report(history.checkAt(40_000))).at("/violations/0");

      assertThat(violation.get("evidence"))
          .hasSizeGreaterThan(1)
          .allSatisfy(cited ->
              assertThat(cited.get("from").asLong())
                  .isBetween(violation.get("from").asLong(), violation.get("to").asLong()));
    }
  }

  @Test
  void markupInNamesIsEscaped() throws Exception {
    Handle handle = new Handle("n1", 1, "</script><b>", "\"&<!--");
    List<HistoryEvent> events = new ArrayList<>();
    events.add(Invoke.acquire(1, 1, handle, 1_000, 0));
    events.add(Return.granted(2, 1, 7));

    JsonNode data = data(report(events));

    assertThat(data.at("/leases/0/name").asString()).isEqualTo("\"&<!--");
    assertThat(data.at("/leases/0/holds/0/handle").asString()).isEqualTo("n1#1/</script><b>");
  }

  private String report(List<HistoryEvent> events) throws IOException {
    return report(HistoryChecker.check(SimulatedRun.header(1), events));
  }

  private String report(Judgement judgement) throws IOException {
    Path file = folder.resolve("report.html");
    judgement.writeReport(file, false);
    return Files.readString(file);
  }

  private static JsonNode data(String page) throws IOException {
    Matcher matcher = DATA.matcher(page);
    assertThat(matcher.find()).isTrue();
    return JsonMapper.builder().build().readTree(matcher.group(1));
  }
}
