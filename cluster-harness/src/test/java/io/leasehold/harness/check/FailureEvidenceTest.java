package io.leasehold.harness.check;

import static io.leasehold.harness.check.Histories.rules;
import static io.leasehold.harness.check.Histories.text;
import static io.leasehold.harness.check.HistoryBuilder.A;
import static io.leasehold.harness.check.HistoryBuilder.B;
import static io.leasehold.harness.check.HistoryBuilder.C;
import static io.leasehold.harness.check.HistoryBuilder.nanos;
import static java.nio.charset.StandardCharsets.UTF_16;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.leasehold.LeaseEvent.Kind;
import io.leasehold.LeaseLost.Reason;
import io.leasehold.harness.check.history.Handle;
import io.leasehold.harness.check.history.HistoryEvent;
import io.leasehold.harness.check.history.HistoryEvent.Digest;
import io.leasehold.harness.check.history.HistoryEvent.Life.Step;
import io.leasehold.harness.check.history.HistoryEvent.Read;
import io.leasehold.harness.check.history.HistoryHeader;
import io.leasehold.harness.check.history.HistoryReader;
import io.leasehold.harness.check.history.UnreadableHistoryException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A violation is printed with the events around it, and with a history that reproduces it. */
final class FailureEvidenceTest {

  private static final String BEGIN = "-----BEGIN";
  private static final String END = "-----END";
  private static final Handle SCANNER = new Handle("n2", 1, "b", "scanner");
  private static final Handle PLOTTER = new Handle("n3", 1, "c", "plotter");

  @TempDir Path directory;

  @Test
  void eventsOfTheLeaseAndFaultsArePrintedInTimeOrder() {
    String text =
        text(
            lossReportedTwice()
                .failed(C, 2_000, 2_001, true)
                .refused(B, 9_600, 9_900, 300)
                .observed(B, 9_520, Kind.GRANTED, A, 7)
                .observed(A, 9_505, Kind.GRANTED, A, 7)
                .granted(PLOTTER, 9_700, 9_701, 8)
                .and(new Read(nanos(9_560), nanos(9_550), B, 7))
                .fault(1_000, 12_000, "n3")
                .life("n2", 1, 11_000, Step.KILL)
                .checkAt(20_000));

    String s6 = text.substring(text.indexOf("S6 printer"));
    assertThat(s6.lines().takeWhile(line -> !line.isEmpty()).collect(Collectors.joining("\n")))
        .containsSubsequence(
            "1.000000 s  fault    partition on n3 until 12.000000 s",
            "n1#1/a acquire(ttl 1.000 s) after 10.000 ms: granted token 7",
            "GRANTED token 7 of a, seen by n1, n2 +15 ms",
            "9.550000 s  read     n2#1/b find() after 10.000 ms: token 7",
            "9.600000 s  call     n2#1/b acquire",
            "9.900000 s  return   n2#1/b acquire",
            "10.000000 s  loss     n1#1/a onLost(token 7, EXPIRED)",
            ">>>",
            "n2#1 kill",
            "partition on n3 ends")
        .doesNotContain("n3#1/c");
  }

  @Test
  void onlyTheNearestEventsOfThreeViolationsArePrinted() {
    HistoryBuilder builder = new HistoryBuilder();
    for (int i = 1; i <= 400; i++) {
      long at = 10L * i;
      builder.granted(A, at, at + 1, i).released(A, at + 2, at + 4).alive(A, i, at + 6);
    }

    String text = text(builder.checkAt(5_000));

    assertThat(text.lines().filter(line -> line.contains("s  call "))).hasSize(500 + 2 * 100);
    assertThat(text).contains("without the 300 most distant lines", "Only 3 violations");
    assertThat(text).containsOnlyOnce(BEGIN);
  }

  @Test
  void outputOfARecordedRunReproducesItsViolationAndNoOther() throws Exception {

    List<HistoryEvent> events = new ArrayList<>();
    HistoryHeader header = HistoryReader.read(Histories.recorded("history-2"), events::add);
    Judgement whole =
        HistoryChecker.check(
            header, Histories.reportAgain(events, Histories.losses(events).getFirst()));

    String text = text(whole);
    Judgement part = check(text);

    assertThat(text).containsSubsequence("reproduces S6", "for the whole run", END, "FAILED: S6");
    assertThat(part.verdict().violations()).isEqualTo(whole.verdict().violations());
    assertThat(part.verdict().totals().leases()).isEqualTo(1);
    assertThat(text(part)).contains("covers only an excerpt").doesNotContain(BEGIN);
  }

  @Test
  void ruleThatNeedsTheOtherLeasesDoesNotApplyToAnExcerpt() throws Exception {
    HistoryBuilder builder = lossReportedTwice().faultsOver(11_000);
    for (int n = 1; n <= 3; n++) {
      Handle own = new Handle("n" + n, 1, "a", "own" + n);
      builder.granted(own, 12_000 + n, 12_100, 10 + n).released(own, 12_200, 12_300);
    }

    Judgement part = check(text(builder.checkAt(30_000)));

    assertThat(rules(part)).contains(Rule.S6).doesNotContain(Rule.L3);
    assertThat(text(part)).containsPattern("L3 .* needs the whole history");
  }

  @Test
  void excerptHasBothLeasesOfTokensThatAreOutOfOrder() throws Exception {
    String text =
        text(
            new HistoryBuilder()
                .granted(PLOTTER, 10, 20, 1)
                .granted(A, 30, 40, 9)
                .granted(SCANNER, 50, 60, 8)
                .checkAt(100));

    assertThat(text).contains("printer: n1#1/a", "scanner: n2#1/b", "It has printer, scanner,");
    assertThat(rules(check(text))).containsExactly(Rule.S2);
  }

  @Test
  void excerptHasTheDigestsOfReplicasThatDiffer() throws Exception {
    String text =
        text(
            new HistoryBuilder()
                .granted(A, 10, 20, 1)
                .and(new Digest(nanos(31), nanos(30), "n1", 1, 5, 0, 1, "aa"))
                .and(new Digest(nanos(41), nanos(40), "n2", 1, 5, 0, 1, "bb"))
                .checkAt(100));

    assertThat(rules(check(text))).containsExactly(Rule.S11);
    assertThat(check(text).verdict().totals().calls()).isZero();
  }

  @Test
  void excerptOfMissingProgressHasTheProgressOfTheOtherNodes() throws Exception {
    Judgement whole =
        new HistoryBuilder()
            .faultsOver(100)
            .granted(A, 200, 210, 1)
            .released(A, 220, 230)
            .granted(SCANNER, 300, 310, 2)
            .released(SCANNER, 320, 330)
            .checkAt(20_000);

    assertThat(rules(whole)).containsExactly(Rule.L3);
    assertThat(check(text(whole)).verdict().violations()).isEqualTo(whole.verdict().violations());
  }

  @Test
  void longHistoryIsCutToAPeriodWithinTheSizeLimit() throws Exception {
    String text = text(withNoise(lossReportedTwice(), 20_000, 1_000).checkAt(500_000));

    assertThat(text).contains("reproduces S6", "only for 0.000000 s .. 130.");
    assertThat(text.length() - text.indexOf(BEGIN)).isLessThan((Excerpt.KIB_MAX + 1) * 1024);
    assertThat(rules(check(text))).contains(Rule.S6);
  }

  @Test
  void historyThatCannotBeCutToTheLimitIsNotPrinted() {
    String text = text(withNoise(lossReportedTwice(), 10_100, 1).checkAt(20_000));

    assertThat(text).contains("No part of the history within 192 KiB").doesNotContain(BEGIN);
  }

  @Test
  void excerptThatDoesNotReproduceTheViolationSaysSo() {
    HistoryHeader header = SimulatedRun.header(1);
    History history = HistoryIndex.of(header, List.of());
    Verdict verdict = lossReportedTwice().checkAt(11_000).verdict();

    String text = text(new Judgement(history, verdict, List.of(), _ -> {}));

    assertThat(text).contains("does NOT reproduce S6", "keep the history file");
  }

  @Test
  void verdictIsPrintedAlthoughItsFileWasDeleted() throws Exception {
    List<HistoryEvent> events = new ArrayList<>();
    HistoryHeader header = HistoryReader.read(save(failure().getBytes(UTF_8)), events::add);
    Path file = Histories.write(directory, header, events);
    Judgement judgement = HistoryChecker.check(file);
    Files.delete(file);

    assertThat(text(judgement)).contains("reported again", "is not a file", "FAILED: S6");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "%s\n",
        "%s\r\n",
        "[INFO] %s\n",
        ">%s  \n",
        "2026-01-02T03:04:05.678Z %s\n",
        "\u001b[1m%s\u001b[0m\n",
        "%s\n12:00 WARN another thr\u00e9ad wrote this\n"
      })
  void blockIsReadFromALogWhoseLinesWereChanged(String form) throws Exception {
    String log =
        failure().lines().map(line -> form.replace("%s", line)).collect(Collectors.joining());

    assertThat(rules(check(log))).contains(Rule.S6);
    assertThat(rules(HistoryChecker.check(save(log.getBytes(UTF_16))))).contains(Rule.S6);
  }

  @Test
  void blockAloneIsRead() throws Exception {
    assertThat(rules(check(String.join("\n", block())))).contains(Rule.S6);
  }

  @Test
  void firstCompleteBlockIsReadAndDifferentOnesAreCounted() throws Exception {
    String other =
        text(new HistoryBuilder().granted(A, 30, 40, 9).granted(SCANNER, 50, 60, 8).checkAt(100));
    String truncated = other.substring(0, other.indexOf(BEGIN) + 200) + "\n";
    String first = failure();

    assertThat(text(check(truncated + first + first + other)))
        .contains("FAILED: S6", "only the first of the file's 2 compressed histories");
  }

  @Test
  void truncatedBlockIsRejected() {
    List<String> block = block();
    List<String> withGap = new ArrayList<>(block);
    withGap.remove(2);

    for (List<String> lines :
        List.of(block.subList(0, 3), block.subList(2, block.size()), withGap)) {
      assertThatThrownBy(() -> check(String.join("\n", lines)))
          .isInstanceOf(UnreadableHistoryException.class)
          .hasMessageContaining("the compressed history is truncated");
    }
  }

  @Test
  void damagedBlockIsRejected() {
    List<String> block = new ArrayList<>(block());
    block.set(2, block.get(1));

    assertThatThrownBy(() -> check(String.join("\n", block)))
        .isInstanceOf(UnreadableHistoryException.class)
        .hasMessageContaining("the compressed history is damaged");
  }

  private static HistoryBuilder lossReportedTwice() {
    return new HistoryBuilder()
        .granted(A, 9_490, 9_500, 7)
        .lost(A, 7, 10_000, Reason.EXPIRED)
        .lost(A, 7, 10_010, Reason.EXPIRED);
  }

  /** Adds 400 calls of about 1 KiB each, which cannot be compressed. */
  private static HistoryBuilder withNoise(HistoryBuilder builder, long from, long step) {
    Random random = new Random(1);
    for (int i = 0; i < 400; i++) {
      String owner =
          LongStream.generate(random::nextLong)
              .limit(90)
              .mapToObj(Long::toHexString)
              .collect(Collectors.joining());
      builder.failed(new Handle("n2", 1, owner, A.lease()), from + i * step, from + i * step, true);
    }
    return builder;
  }

  private static String failure() {
    return text(lossReportedTwice().checkAt(11_000));
  }

  private static List<String> block() {
    String text = failure();
    return text.substring(text.indexOf(BEGIN)).lines().takeWhile(line -> !line.isEmpty()).toList();
  }

  private Judgement check(String log) throws IOException, UnreadableHistoryException {
    return HistoryChecker.check(save(log.getBytes(UTF_8)));
  }

  private Path save(byte[] log) throws IOException {
    return Files.write(directory.resolve("ci.log"), log);
  }
}
