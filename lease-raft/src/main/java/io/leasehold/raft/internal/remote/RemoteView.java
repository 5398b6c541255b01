package io.leasehold.raft.internal.remote;

import io.leasehold.SavedCheckpoint;
import io.leasehold.raft.internal.runtime.ClientRuntime;
import io.leasehold.raft.internal.session.ClientSettings;
import io.leasehold.raft.internal.transport.Transport;
import io.leasehold.store.core.CheckpointPage;
import io.leasehold.store.core.Claim;
import io.leasehold.store.core.ClaimPage;
import io.leasehold.store.core.SessionId;
import io.leasehold.store.protocol.LeaseReading;
import io.leasehold.store.protocol.LeaseStore;
import io.leasehold.store.protocol.codec.ClientCodec;
import io.leasehold.store.protocol.proto.ClientProtos.LeasePage;
import io.leasehold.store.protocol.proto.ClientProtos.Read;
import io.leasehold.store.protocol.proto.ClientProtos.Response;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;

/** Reads a member's table at or after a barrier. Long lists are read in chunks. Thread-safe. */
record RemoteView(ClientRuntime runtime, ReadQueue reads, Transport.Barrier barrier)
    implements Transport.View {

  /**
   * The most rows per read, unless they are short. A watch's page must fit in one read, because the
   * watch needs a single log index for the page. Rows may have 2 KB each. They must cross a slow
   * link within one timeout, and renewals wait behind them.
   */
  private static final int CHUNK_ROWS = ClientSettings.BATCH_SIZE;

  /** The most leases per read. The member ends such a chunk by its size. */
  private static final int SHORT_ROWS = 4 * CHUNK_ROWS;

  @Override
  public CompletionStage<LeaseStore.Moment> find(String name) {
    return reads.submit(barrier, Read.newBuilder().setFind(name), RemoteView::moment);
  }

  @Override
  public CompletionStage<LeaseStore.Moment> page(String prefix, String after, int limit) {
    CompletableFuture<LeaseStore.Moment> result = new CompletableFuture<>();
    readChunk(prefix, after, limit, CompletableFuture.completedFuture(new ArrayList<>()), result);
    return result;
  }

  /** Each chunk but the last is decoded off the strand, while the member reads the next. */
  private void readChunk(
      String prefix,
      String after,
      int left,
      CompletableFuture<List<LeaseReading>> earlier,
      CompletableFuture<LeaseStore.Moment> result) {
    int wanted = Math.min(CHUNK_ROWS, left);
    Read.Page.Builder page =
        Read.Page.newBuilder().setPrefix(prefix).setAfter(after).setLimit(wanted);
    if (left > wanted) {
      page.setExtendedLimit(Math.min(SHORT_ROWS, left));
    }
    var _ =
        reads
            .submit(barrier, Read.newBuilder().setPage(page), RemoteView::leases)
            .thenCompose(chunk -> {
              int count = chunk.getLeasesCount();
              if (count < wanted || count >= left) {
                return earlier.thenApply(rows ->
                    result.complete(new LeaseStore.Moment(chunk.getIndex(), append(rows, chunk))));
              }
              CompletableFuture<List<LeaseReading>> decoded =
                  earlier.thenApplyAsync(rows -> append(rows, chunk), runtime::offload);
              readChunk(
                  prefix, chunk.getLeases(count - 1).getName(), left - count, decoded, result);
              return CompletableFuture.completedFuture(false);
            })
            .exceptionally(result::completeExceptionally);
  }

  private static List<LeaseReading> append(List<LeaseReading> rows, LeasePage chunk) {
    rows.addAll(ClientCodec.leases(chunk));
    return rows;
  }

  @Override
  public CompletionStage<LeaseStore.Moment> all() {
    return page("", "", Integer.MAX_VALUE);
  }

  @Override
  public CompletionStage<ClaimPage> claims(SessionId session, Optional<Claim> after, int limit) {
    return reads.submit(
        barrier,
        Read.newBuilder().setClaims(ClientCodec.claimsQuery(session, after, limit)),
        response -> ClientCodec.claims(session, response.getClaims()));
  }

  @Override
  public CompletionStage<CheckpointPage> findCheckpoint(String name) {
    return reads.submit(
        barrier, Read.newBuilder().setFindCheckpoint(name), RemoteView::checkpoints);
  }

  @Override
  public CompletionStage<CheckpointPage> checkpoints(String prefix, String after, int limit) {
    Read.Page.Builder page =
        Read.Page.newBuilder()
            .setPrefix(prefix)
            .setAfter(after)
            .setLimit(Math.min(CHUNK_ROWS, limit));
    return reads
        .submit(barrier, Read.newBuilder().setCheckpointPage(page), RemoteView::checkpoints)
        .thenCompose(chunk -> {
          List<SavedCheckpoint> rows = chunk.checkpoints();
          return rows.size() < CHUNK_ROWS || rows.size() >= limit
              ? CompletableFuture.completedFuture(chunk)
              : checkpoints(prefix, rows.getLast().name(), limit - rows.size())
                  .thenApply(rest ->
                      new CheckpointPage(
                          rest.index(),
                          rest.isGateOpen(),
                          Stream.concat(rows.stream(), rest.checkpoints().stream()).toList()));
        });
  }

  private static CheckpointPage checkpoints(Response response) {
    return ClientCodec.checkpoints(response.getCheckpoints());
  }

  private static LeaseStore.Moment moment(Response response) {
    LeasePage page = leases(response);
    return new LeaseStore.Moment(page.getIndex(), ClientCodec.leases(page));
  }

  private static LeasePage leases(Response response) {
    if (!response.hasLeases()) {
      throw new IllegalArgumentException("expected leases, but got " + response.getBodyCase());
    }
    return response.getLeases();
  }
}
