package io.leasehold.store.member.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.internal.concurrent.Futures;
import io.leasehold.store.core.Batch;
import io.leasehold.store.core.BatchReply;
import io.leasehold.store.core.Command;
import io.leasehold.store.core.Limits;
import io.leasehold.store.core.SessionId;
import io.leasehold.store.protocol.ProposeException;
import io.leasehold.store.protocol.codec.BatchCodec;
import io.leasehold.store.protocol.codec.CombinedCodec;
import io.leasehold.time.VirtualTime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.IntStream;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Grouping, timing and failure isolation of combined proposals. */
final class CombinerTest {

  private static final Duration DELAY = Duration.ofMillis(100);
  private static final Command RELEASE = new Command.Release("a", 1);

  private final VirtualTime time = new VirtualTime();
  private final BatchCodec codec = new BatchCodec(Limits.DEFAULT);
  private final List<Sent> sent = new ArrayList<>();
  private Duration commitTime = Duration.ofMillis(1);
  private boolean gateOpen;
  private final Combiner combiner =
      new Combiner(new RecordingLog(), codec, () -> commitTime, time, time);

  @Test
  void batchesShareTheNextEntryWhileOneIsInFlight() {
    propose(1, Duration.ZERO);
    propose(2, Duration.ZERO);
    CompletionStage<BatchReply> third = propose(3, Duration.ZERO);
    assertThat(sizes()).containsExactly(1);

    respond(0, 1);
    respond(1, 2, 3);

    assertThat(sizes()).containsExactly(1, 2);
    assertThat(third).isCompletedWithValue(reply(3));
  }

  @ParameterizedTest
  @CsvSource({"true, 4", "false, 3"})
  void entryWaitsBrieflyForTheNextBatchOfAClientJustServed(boolean returns, int size) {
    for (int session = 1; session <= 4; session++) {
      propose(session, Duration.ZERO, RELEASE);
    }
    time.advance(Combiner.LINGER_MAX.multipliedBy(2));
    respond(0, 1);
    assertThat(sizes()).containsExactly(1);

    if (returns) {
      propose(1, Duration.ZERO, RELEASE);
    } else {
      time.advance(Combiner.LINGER_MAX);
    }
    assertThat(sizes()).containsExactly(1, size);
  }

  @Test
  void entryDoesNotWaitForTheSessionsWhoseCloseWasDelayed() {
    gateOpen = true;
    for (int session = 1; session <= 4; session++) {
      propose(session, DELAY, new Command.CloseSession());
    }
    time.advance(DELAY.plus(Combiner.LINGER_MAX));
    respond(0, 1, 2, 3, 4);

    propose(5, Duration.ZERO, RELEASE);

    assertThat(sizes()).containsExactly(4, 1);
  }

  @Test
  void renewalsWaitForTheEarliestDeadlineOrAnUrgentBatch() {
    propose(1, DELAY.multipliedBy(2));
    propose(2, DELAY);
    time.advance(DELAY.minusNanos(1));
    assertThat(sent).isEmpty();
    time.advance(Duration.ofNanos(1));
    respond(0, 1, 2);

    propose(1, DELAY);
    propose(2, Duration.ZERO);

    assertThat(sizes()).containsExactly(2, 2);
  }

  @Test
  void unansweredEntryDelaysTheNextOnlyBriefly() {
    propose(1, Duration.ZERO);
    propose(2, Duration.ZERO);
    time.advance(Combiner.STALL);
    assertThat(sent).hasSize(2);

    propose(3, Duration.ZERO);
    respond(0, 1);

    assertThat(sent).as("the second is still in flight").hasSize(2);
  }

  @Test
  void slowLogGetsFewerAndLargerEntries() {
    for (int session = 1; session <= 10; session++) {
      propose(session, Duration.ZERO);
      time.advance(Combiner.STALL);
    }
    assertThat(sizes()).containsExactly(1, 1);

    respond(0, 1);

    assertThat(sizes()).containsExactly(1, 1, 8);
  }

  @ParameterizedTest
  @CsvSource({"160, 8", "60000, 32"})
  void distantLogGetsSpacedEntriesUntilTheFirstIsLate(long commitMillis, int inFlight) {
    commitTime = Duration.ofMillis(commitMillis);
    for (int session = 1; session <= inFlight + 10; session++) {
      propose(session, Duration.ZERO);
      time.advance(Combiner.STALL);
    }
    assertThat(sizes()).hasSize(inFlight).containsOnly(1);

    respond(inFlight - 1, inFlight);

    assertThat(sizes()).hasSize(inFlight + 1).endsWith(10);
  }

  @ParameterizedTest
  @CsvSource({"2, 1", "8, 2", "160, 20"})
  void fastLogGetsTheNextEntryAfterAFractionOfACommit(int commitMillis, int spacingMillis) {
    commitTime = Duration.ofMillis(commitMillis);
    commit(50, commitMillis);

    assertThat(millisUntilSecondEntry()).isEqualTo(spacingMillis);
  }

  @ParameterizedTest
  @CsvSource({"29, 6", "30, 7", "250, 7"})
  void fastLogThatStopsRespondingGetsAFewEntriesAndThenOneMore(int millis, int entries) {
    becomeFast();
    commitTime = Duration.ofMillis(8);
    for (int session = 1; session <= millis; session++) {
      propose(session, Duration.ZERO, RELEASE);
      time.advance(Duration.ofMillis(1));
    }

    assertThat(sent).hasSize(entries);
  }

  @Test
  void entriesDoNotOverlapWhileCommitsAreSlowerThanTheFastest() {
    becomeFast();
    commit(8, 16);
    assertThat(millisUntilSecondEntry()).isEqualTo(Combiner.STALL.toMillis());

    commit(8, 8);
    assertThat(millisUntilSecondEntry()).isEqualTo(2);
  }

  @ParameterizedTest
  @CsvSource({"16, 4", "8, 20"})
  void lastingSlowdownCountsAsFastOnlyIfDistanceAndDisksExplainIt(int explained, int spacing) {
    becomeFast();
    commitTime = Duration.ofMillis(explained);
    commit(1_000, 16);

    assertThat(millisUntilSecondEntry()).isEqualTo(spacing);
  }

  @Test
  void newLeaderCountsAsSlowAtFirst() {
    becomeFast();
    combiner.leaderChanged(Optional.of("n2"));
    commit(10, 8);

    assertThat(millisUntilSecondEntry()).isEqualTo(Combiner.STALL.toMillis());
  }

  @Test
  void immediateRejectionIsNotTheFastestCommit() {
    becomeFast();
    propose(1, Duration.ZERO, RELEASE);
    reject(0);
    propose(2, DELAY);
    propose(3, Duration.ZERO);
    respond(1);
    sent.clear();

    assertThat(millisUntilSecondEntry()).isEqualTo(2);
  }

  @ParameterizedTest
  @CsvSource({"3, 0, true", "2, 0, false", "3, 21, false"})
  void fastLogLingersOnlyForBusySessions(int calls, int pauseMillis, boolean lingers) {
    becomeFast();
    callTogether(calls, Duration.ofMillis(pauseMillis));

    propose(1, Duration.ZERO, RELEASE);

    assertThat(sent).hasSize(lingers ? 0 : 1);
  }

  @Test
  void lingerEndsWithTheEntryThatItFilled() {
    becomeFast();
    callTogether(3, Duration.ZERO);
    for (int session = 1; session <= 5; session++) {
      propose(session, Duration.ZERO, RELEASE);
    }
    time.advance(Duration.ofMillis(2));

    assertThat(sizes()).containsExactly(4, 1);
  }

  @Test
  void busySessionsWaitForTheLastEntryUntilAnotherClientCalls() {
    becomeFast();
    callTogether(2, Duration.ZERO);
    propose(1, Duration.ZERO, RELEASE);
    propose(2, Duration.ZERO, RELEASE);
    propose(8, DELAY);
    time.advance(Duration.ofMillis(4));
    assertThat(sizes()).containsExactly(1);

    propose(9, Duration.ZERO, RELEASE);

    assertThat(sizes()).containsExactly(1, 3);
  }

  /** Commits take 8 ms, and the estimate is far too high, as in a new JVM. */
  private void becomeFast() {
    commitTime = Duration.ofMillis(40);
    commit(50, 8);
  }

  private void commit(int entries, int millis) {
    for (int i = 0; i < entries; i++) {
      propose(0, Duration.ZERO);
      time.advance(Duration.ofMillis(millis));
      respond(0, 0);
      sent.clear();
    }
  }

  /** Four sessions share each entry. */
  private void callTogether(int calls, Duration pause) {
    for (int i = 0; i < calls; i++) {
      time.advance(pause);
      for (int session = 1; session <= 4; session++) {
        propose(session, session < 4 ? DELAY : Duration.ZERO, RELEASE);
      }
      time.advance(Duration.ofMillis(8));
      respond(0, 1, 2, 3, 4);
      sent.clear();
    }
  }

  private long millisUntilSecondEntry() {
    propose(1, Duration.ZERO, RELEASE);
    propose(2, Duration.ZERO, RELEASE);
    long millis = 0;
    for (; sent.size() < 2 && millis < 1_000; millis++) {
      time.advance(Duration.ofMillis(1));
    }
    reject(1);
    sent.clear();
    return millis;
  }

  @Test
  void unansweredEntriesStopDelayingNewOnesOnceALaterEntryCompletes() {
    queueBehindTwoEntries();
    time.advance(Combiner.BACKLOG_STALL);
    respond(2, 3);

    propose(4, Duration.ZERO);

    assertThat(sent).hasSize(4);
  }

  @Test
  void newLeaderGetsTheQueuedBatchesImmediately() {
    queueBehindTwoEntries();
    combiner.leaderChanged(Optional.empty());
    time.advance(Duration.ofNanos(1));
    assertThat(sent).hasSize(2);

    combiner.leaderChanged(Optional.of("n2"));
    time.advance(Duration.ofNanos(1));

    assertThat(sent).hasSize(3);
  }

  private void queueBehindTwoEntries() {
    propose(1, Duration.ZERO);
    propose(2, Duration.ZERO);
    time.advance(Combiner.STALL);
    propose(3, Duration.ZERO);
  }

  @ParameterizedTest
  @CsvSource({"0, 1, 512", "500, 1, 4", "400, 250, 2"})
  void fullEntryIsSentImmediately(int commands, int nameLength, int fitting) {
    Command[] releases = new Command[commands];
    Arrays.fill(releases, new Command.Release("n".repeat(nameLength), 1));
    for (int i = 0; i <= fitting; i++) {
      propose(i, DELAY, releases);
    }

    assertThat(sizes()).containsExactly(fitting);
  }

  @Test
  void copiesOfABatchShareAReplyOnlyUntilItIsSent() {
    CompletionStage<BatchReply> original = propose(1, DELAY);
    CompletionStage<BatchReply> copy = propose(1, Duration.ZERO);
    CompletionStage<BatchReply> late = propose(1, Duration.ZERO);
    respond(0, 1);

    assertThat(original).isCompletedWithValue(reply(1));
    assertThat(copy).isCompletedWithValue(reply(1));
    assertThat(late).isNotDone();
    assertThat(sizes()).containsExactly(1, 1);
  }

  @Test
  void differentBatchesOfOneSessionTakeALimitedNumberOfEntries() {
    for (int token = 0; token <= Combiner.FORCED_ENTRIES_MAX; token++) {
      propose(1, DELAY, new Command.Release("b", token));
    }

    assertThat(failure(propose(1, DELAY, RELEASE)).certainlyNotApplied()).isTrue();
    assertThat(propose(2, DELAY)).isNotDone();
    assertThat(sizes()).hasSize(Combiner.FORCED_ENTRIES_MAX).containsOnly(1);
  }

  @Test
  void malformedAndUncombinableBatchesLeaveTheOthersAlone() {
    propose(1, DELAY);
    CompletionStage<BatchReply> malformed =
        propose(2, DELAY, new Command.Release("n".repeat(9_999), 1));
    propose(3, DELAY, new Command.Reconcile());
    propose(4, DELAY, RELEASE);
    time.advance(DELAY);

    assertThat(failure(malformed).certainlyNotApplied()).isTrue();
    assertThat(sizes()).containsExactly(1, 2);
  }

  @ParameterizedTest
  @CsvSource({"true, 1", "false, 3"})
  void closesShareAnEntryOnlyBehindTheGate(boolean open, int entries) {
    gateOpen = open;

    propose(1, DELAY, new Command.CloseSession());
    propose(2, DELAY, new Command.CloseSession());
    propose(3, Duration.ZERO, RELEASE);

    assertThat(sizes()).hasSize(entries);
  }

  @Test
  void rejectedEntryIsResentBatchByBatch() {
    CompletionStage<BatchReply> bad = propose(1, DELAY);
    CompletionStage<BatchReply> good = propose(2, Duration.ZERO);

    respond(0);
    reject(1);
    respond(2, 2);

    assertThat(failure(bad).certainlyNotApplied()).isTrue();
    assertThat(good).isCompletedWithValue(reply(2));
  }

  @Test
  void batchWithAnOmittedReplyIsNeverReportedAsNotApplied() {
    propose(1, DELAY);
    CompletionStage<BatchReply> fetched = propose(2, DELAY);
    CompletionStage<BatchReply> unfetched = propose(3, Duration.ZERO);

    respond(0, 1);
    respond(1, 2);
    reject(2);

    assertThat(fetched).isCompletedWithValue(reply(2));
    assertThat(failure(unfetched).certainlyNotApplied()).isFalse();
  }

  @Test
  void failedEntryFailsItsBatchesAndTheNextEntryIsSent() {
    CompletionStage<BatchReply> first = propose(1, DELAY);
    CompletionStage<BatchReply> second = propose(2, Duration.ZERO);
    propose(3, Duration.ZERO);

    reject(0);

    assertThat(failure(first)).isSameAs(failure(second));
    assertThat(sizes()).containsExactly(2, 1);
  }

  private CompletionStage<BatchReply> propose(int session, Duration delay, Command... commands) {
    return combiner.propose(Batch.of(new SessionId(0, session), 7, List.of(commands)), 0, delay);
  }

  private void respond(int entry, int... sessions) {
    sent.get(entry)
        .replies()
        .complete(IntStream.of(sessions).mapToObj(CombinerTest::reply).toList());
  }

  private void reject(int entry) {
    sent.get(entry).replies().completeExceptionally(new ProposeException("rejected", true, null));
  }

  private static BatchReply reply(int session) {
    return new BatchReply(BatchReply.Status.APPLIED, 1, List.of(), false, List.of(), session);
  }

  private static ProposeException failure(CompletionStage<BatchReply> reply) {
    assertThat(reply).isCompletedExceptionally();
    return (ProposeException)
        reply.handle((_, e) -> Futures.unwrap(e)).toCompletableFuture().join();
  }

  private List<Integer> sizes() {
    return sent.stream().map(Sent::size).toList();
  }

  private record Sent(int size, CompletableFuture<List<BatchReply>> replies) {}

  private final class RecordingLog implements Combiner.Log {

    @Override
    public boolean isGateOpen() {
      return gateOpen;
    }

    @Override
    public CompletionStage<BatchReply> propose(Batch batch, ByteString encoded, int attempt) {
      assertThat(codec.decode(encoded)).isEqualTo(batch);
      return record(1).thenApply(replies -> replies.getFirst());
    }

    @Override
    public CompletionStage<List<BatchReply>> proposeAll(
        List<Batch> batches, ByteString encoded, int attempt) {
      assertThat(CombinedCodec.decodeBatches(codec, encoded)).isEqualTo(batches);
      return record(batches.size());
    }

    private CompletionStage<List<BatchReply>> record(int size) {
      Sent entry = new Sent(size, new CompletableFuture<>());
      sent.add(entry);
      return entry.replies();
    }
  }
}
