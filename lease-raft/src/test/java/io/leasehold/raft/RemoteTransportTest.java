package io.leasehold.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.Subscription;
import io.leasehold.internal.provider.NameFilter;
import io.leasehold.raft.FakeMembers.Fault;
import io.leasehold.raft.internal.remote.RemoteTransport;
import io.leasehold.raft.internal.transport.Transport;
import io.leasehold.store.core.Batch;
import io.leasehold.store.core.BatchReply;
import io.leasehold.store.core.Command;
import io.leasehold.store.core.Event;
import io.leasehold.store.protocol.ClientProtocol;
import io.leasehold.store.protocol.LeaseStore;
import io.leasehold.store.protocol.ProposeException;
import io.leasehold.store.protocol.proto.ClientProtos.Request;
import io.leasehold.store.protocol.proto.ClientProtos.Response;
import io.leasehold.store.protocol.proto.ClientProtos.Watch;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.stream.IntStream;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The guarantees of the remote transport on which sessions and watches rely. */
final class RemoteTransportTest {

  private static final Duration SECOND = Duration.ofSeconds(1);

  private final FakeMembers members = new FakeMembers();
  private final RemoteTransport transport =
      members.transport(RemoteLeasesConfig.of("shop", "n1:1"), members.runtime());
  private final Batch renewal = Batch.of(transport.newSessionId(), 2, List.of());
  private final List<String> seen = new ArrayList<>();

  @BeforeEach
  void connect() {
    var _ = transport.watch(new Recorder());
    members.time.advance(SECOND);
    seen.clear(); // of the session that opens with the connection
  }

  private void failOver() {
    members.set("n1", Fault.DOWN);
    members.time.advance(SECOND);
  }

  private Request lastRequest() {
    return members.requests.getLast();
  }

  private ProposeException failure(CompletionStage<?> stage) {
    return (ProposeException) members.result(stage.handle((_, failure) -> failure));
  }

  @Test
  void failoverToALaggingMemberYieldsNoRepeatedEventOrStaleRead() {
    members.stream().applied(10, List.of());
    failOver(); // the next member is at index 0
    members.stream().replaced(7);
    members.stream().applied(10, List.of());
    members.stream().applied(11, List.of());
    members.time.advance(SECOND);

    assertThat(seen).containsExactly("applied 10", "gap 10", "gap 10", "applied 11");
    assertThat(failure(transport.readAt(0))).hasMessageContaining("behind");
  }

  @Test
  void aReadContinuesOnTheNextMemberAfterWatchersAreNotifiedOfMissedEvents() {
    members.set("n1", Fault.SILENT);
    long index = members.store.apply(renewal).index();

    members.result(transport.readAt(index).thenRun(() -> seen.add("read")));

    assertThat(seen).containsExactly("gap " + index, "read");
  }

  @Test
  void onlyUnsentOrRejectedBatchesAreCertainlyNotApplied() {
    members.setAll(Fault.LEADERLESS);
    assertThat(failure(transport.propose(renewal, 0)).certainlyNotApplied()).isTrue();

    members.setAll(Fault.DOWN);
    assertThat(failure(transport.propose(renewal, 0)).certainlyNotApplied()).isFalse();
    assertThat(failure(transport.propose(renewal, 1)).certainlyNotApplied()).isTrue();
  }

  @Test
  void anUnreadableReplyIsIndeterminateAndEndsTheStream() {
    members.set("n1", Fault.STALLED);
    FakeMembers.FakeStream stream = members.stream();
    CompletionStage<BatchReply> reply = transport.propose(renewal, 0);
    stream.push(
        Response.newBuilder().setId(lastRequest().getId()).setReply(ByteString.copyFromUtf8("?")));

    assertThat(failure(reply))
        .hasMessageContaining("cannot be read")
        .matches(e -> !e.certainlyNotApplied());
    assertThat(stream.open).isFalse();
  }

  @Test
  void onlyAnEmptyBatchMayBeDelayedAndTheDelayShrinksNearTheDeadline() {
    assertThat(delayMillis(renewal, 0, 30_000)).isEqualTo(100);
    assertThat(delayMillis(renewal, 0, 480)).isEqualTo(10);
    assertThat(
            delayMillis(
                Batch.of(transport.newSessionId(), 2, List.of(new Command.Reconcile())), 0, 3_333))
        .isZero();
  }

  @Test
  void hurriedRenewalIsCopiedOnceAndMayThenBeAppliedDespiteARejection() {
    members.set("n1", Fault.STALLED);
    members.requests.clear();
    CompletionStage<BatchReply> reply = transport.propose(renewal, 0);
    transport.hurry();
    transport.hurry();
    assertThat(members.requests)
        .map(request -> request.getPropose().getMaxDelayNanos())
        .containsExactly(100_000_000L, 0L);

    members.setAll(Fault.LEADERLESS);

    assertThat(failure(reply).certainlyNotApplied()).isFalse();
  }

  private long delayMillis(Batch batch, int attempt, long millisLeft) {
    members.result(transport.propose(batch, attempt, () -> millisLeft * 1_000_000));
    return lastRequest().getPropose().getMaxDelayNanos() / 1_000_000;
  }

  @Test
  void aWatchLastsUntilItsLastSubscriberLeavesAndSurvivesAFailover() {
    Subscription first = transport.watch(NameFilter.prefix("jobs/"), new Recorder());
    Subscription second = transport.watch(NameFilter.prefix("jobs/"), new Recorder());
    first.close();
    first.close();
    failOver();

    assertThat(members.stream().watches)
        .containsExactly(Watch.newBuilder().setName("jobs/").setPrefix(true).build());
    second.close();
    assertThat(members.stream().watches).isEmpty();
  }

  @Test
  void watchesBeyondTheLimitShareAWatchOfAllLeases() {
    for (int i = 0; i < ClientProtocol.WATCHES_MAX + 5; i++) {
      var _ = transport.watch(NameFilter.name("job-" + i), new Recorder());
    }

    assertThat(members.stream().watches)
        .hasSize(ClientProtocol.WATCHES_MAX)
        .contains(Watch.newBuilder().setPrefix(true).build());
  }

  @Test
  void aBurstOfReadsStaysWithinTheMembersLimit() {
    var reads =
        IntStream.range(0, 2 * ClientProtocol.IN_FLIGHT_MAX)
            .mapToObj(_ -> transport.readAt(0))
            .toList();

    assertThat(members.requests).hasSizeLessThan(ClientProtocol.IN_FLIGHT_MAX);
    reads.forEach(members::result);
  }

  @Test
  void identicalPendingReadsShareOneRequestAtTheirHighestIndex() {
    long index = members.store.apply(renewal).index();
    members.requests.clear();
    List<CompletionStage<LeaseStore.Moment>> reads = new ArrayList<>();
    for (int i = 0; i < 50; i++) {
      reads.add(
          transport
              .viewAt(Transport.Barrier.at(i == 30 ? index : 0))
              .thenCompose(view -> view.find("jobs")));
    }

    assertThat(reads).allMatch(read -> members.result(read).index() >= index);
    assertThat(members.requests)
        .filteredOn(request -> request.getRead().hasFind())
        .map(request -> request.getRead().getIndex())
        .containsExactly(index - 1, index - 1, index);
  }

  @Test
  void closeFailsReadsAndEndsAllConnections() {
    members.setAll(Fault.SILENT);
    CompletionStage<?> read = transport.readAt(0);
    members.time.advance(Duration.ofSeconds(3));

    transport.close();
    members.setAll(Fault.NONE);
    members.time.advance(Duration.ofMinutes(1));

    assertThat(failure(read)).hasMessageContaining("closed");
    assertThat(members.streams).hasSizeGreaterThan(1).noneMatch(stream -> stream.open);
  }

  @Test
  void nothingIsRenewedAfterAFatalError() {
    transport.abort(new OutOfMemoryError());

    assertThat(failure(transport.propose(renewal, 0)).certainlyNotApplied()).isTrue();
    assertThat(transport.notReadyReason().orElseThrow()).contains("OutOfMemoryError", "restart");
  }

  private final class Recorder implements LeaseStore.Watcher {
    @Override
    public void applied(long index, List<Event> events) {
      seen.add("applied " + index);
    }

    @Override
    public void replaced(long index) {
      seen.add("gap " + index);
    }
  }
}
