package io.leasehold.store.member.port.clients;

import static io.leasehold.store.member.port.clients.Requests.TTL_NANOS;
import static io.leasehold.store.member.port.clients.Requests.read;
import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.store.core.Command;
import io.leasehold.store.protocol.ClientProtocol;
import io.leasehold.store.protocol.ProposeException;
import io.leasehold.store.protocol.proto.ClientProtos.Failure;
import io.leasehold.store.protocol.proto.ClientProtos.LookupResults;
import io.leasehold.store.protocol.proto.ClientProtos.Read;
import io.leasehold.store.protocol.proto.ClientProtos.Request;
import io.leasehold.store.protocol.proto.ClientProtos.Response;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** Lookups that wait together share a task of the reader thread. */
final class ClientReadsTest {

  private final FakeMember member = new FakeMember(config -> config);
  private final Queue<Runnable> reader = new ArrayDeque<>();
  private final FakeClient client = connectWithManualReader();

  private FakeClient connectWithManualReader() {
    member.setReader(reader::add);
    return member.connect("a").open();
  }

  /** Sends the reads while the reader thread is busy with an earlier one. */
  private void sendTogether(int count, Read.Builder query) {
    client.send(read(Read.newBuilder().setFind("earlier")));
    for (int i = 0; i < count; i++) {
      client.send(read(query));
    }
    assertThat(runReader()).hasSize(1);
  }

  private List<Response> runReader() {
    assertThat(reader).hasSize(1);
    client.received.clear();
    reader.remove().run();
    member.time.runDue();
    return List.copyOf(client.received);
  }

  @Test
  void groupHasALimitedNumberOfLookups() {
    sendTogether(ClientReads.GROUP_LOOKUPS_MAX + 1, Read.newBuilder().setFind("a"));

    assertThat(runReader()).hasSize(ClientReads.GROUP_LOOKUPS_MAX).allMatch(Response::hasLeases);
    assertThat(runReader()).hasSize(1);
    assertThat(reader).isEmpty();
  }

  @Test
  void largeResponsesEndAGroupAndTheRestKeepTheirOrder() {
    for (int i = 0; i < 16; i++) {
      var _ =
          client.call(
              new Command.Acquire("a" + i, "o", TTL_NANOS, 1, false, false, "v".repeat(1_000), ""));
    }
    sendTogether(7, Read.newBuilder().setPage(Read.Page.newBuilder().setLimit(16)));
    long previous = client.last().getId();

    assertThat(runReader())
        .extracting(response -> response.getId() - previous)
        .containsExactly(1L, 2L, 3L, 4L);
    assertThat(runReader())
        .extracting(response -> response.getId() - previous)
        .containsExactly(5L, 6L, 7L);
  }

  @Test
  void failedLookupDoesNotFailItsGroup() {
    sendTogether(3, Read.newBuilder().setPage(Read.Page.newBuilder().setLimit(1)));
    member.afterListing =
        () -> {
          if (member.listings == 2) {
            throw new IllegalStateException("unreadable row");
          }
        };

    assertThat(runReader()).extracting(Response::hasFailure).containsExactly(false, true, false);
  }

  private static Request.Builder lookups(boolean confirm, Read.Builder query, int count) {
    return read(
        Read.newBuilder()
            .setLookups(
                Read.Lookups.newBuilder()
                    .setConfirm(confirm)
                    .addAllQueries(Collections.nCopies(count, query.build()))));
  }

  @Test
  void confirmedLookupsWaitForTheConfirmationAndReportItsIndex() {
    CompletableFuture<Long> index = new CompletableFuture<>();
    member.confirmation = () -> index;
    client.send(lookups(true, Read.newBuilder().setFind("a"), 2));
    assertThat(reader).isEmpty();

    index.complete(member.table.appliedIndex());
    member.time.runDue();

    LookupResults results = runReader().getFirst().getLookups();
    assertThat(results.getResultsList()).hasSize(2).allMatch(Response::hasLeases);
    assertThat(results.getConfirmedIndex()).isEqualTo(member.table.appliedIndex());
  }

  @Test
  void lookupsClaimNoConfirmationUnasked() {
    client.send(lookups(false, Read.newBuilder().setFindCheckpoint("a"), 1));

    LookupResults results = runReader().getFirst().getLookups();

    assertThat(results.getResultsList()).hasSize(1).allMatch(Response::hasCheckpoints);
    assertThat(results.hasConfirmedIndex()).isFalse();
  }

  @Test
  void failedConfirmationReadsNothing() {
    member.confirmation =
        () -> CompletableFuture.failedFuture(new ProposeException("no quorum", true, null));

    client.send(lookups(true, Read.newBuilder().setFind("a"), 1));

    assertThat(client.last().hasFailure()).isTrue();
    assertThat(client.last().getFailure().getCode()).isEqualTo(Failure.Code.UNAVAILABLE);
    assertThat(reader).isEmpty();
  }

  @Test
  void lookupsIncludeNoListingAndAreLimited() {
    client.send(lookups(false, Read.newBuilder().setPage(Read.Page.newBuilder().setLimit(1)), 1));
    assertThat(runReader().getFirst().getFailure().getCode()).isEqualTo(Failure.Code.INVALID);

    client.send(lookups(false, Read.newBuilder().setFind("a"), ClientProtocol.LOOKUPS_MAX + 1));
    assertThat(runReader().getFirst().getFailure().getCode()).isEqualTo(Failure.Code.INVALID);
  }

  @Test
  void noGroupStartsWhileTheClientDoesNotRead() {
    sendTogether(2 * ClientReads.GROUP_LOOKUPS_MAX, Read.newBuilder().setFind("a"));
    client.reading = false;

    assertThat(runReader()).isEmpty();
    assertThat(reader).isEmpty();
  }
}
