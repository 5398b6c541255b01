package io.leasehold.raft.internal.remote;

import io.leasehold.SavedCheckpoint;
import io.leasehold.raft.internal.session.ClientSettings;
import io.leasehold.raft.internal.transport.Transport;
import io.leasehold.store.core.CheckpointPage;
import io.leasehold.store.core.Claim;
import io.leasehold.store.core.ClaimPage;
import io.leasehold.store.core.SessionId;
import io.leasehold.store.protocol.LeaseReading;
import io.leasehold.store.protocol.LeaseStore;
import io.leasehold.store.protocol.codec.ClientCodec;
import io.leasehold.store.protocol.proto.ClientProtos.Read;
import io.leasehold.store.protocol.proto.ClientProtos.Response;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;

/** Reads a member's table at or after a barrier. Long lists are read in chunks. Thread-safe. */
record RemoteView(ReadQueue reads, Transport.Barrier barrier) implements Transport.View {

  /**
   * The most rows per read. A watch's page must fit in one read, because the watch needs a single
   * log index for the page. A read asks for no more after short rows, because the next ones may
   * have 2 KB each. They must cross a slow link within one timeout, and renewals wait behind them.
   */
  private static final int CHUNK_ROWS = ClientSettings.BATCH_SIZE;

  @Override
  public CompletionStage<LeaseStore.Moment> find(String name) {
    return reads.submit(barrier, Read.newBuilder().setFind(name), RemoteView::moment);
  }

  @Override
  public CompletionStage<LeaseStore.Moment> page(String prefix, String after, int limit) {
    CompletableFuture<LeaseStore.Moment> result = new CompletableFuture<>();
    readChunk(prefix, after, limit, new ArrayList<>(), result);
    return result;
  }

  private void readChunk(
      String prefix,
      String after,
      int limit,
      List<LeaseReading> rows,
      CompletableFuture<LeaseStore.Moment> result) {
    int wanted = Math.min(CHUNK_ROWS, limit - rows.size());
    Read.Page.Builder page =
        Read.Page.newBuilder().setPrefix(prefix).setAfter(after).setLimit(wanted);
    var _ =
        reads
            .submit(barrier, Read.newBuilder().setPage(page), RemoteView::moment)
            .thenAccept(chunk -> {
              rows.addAll(chunk.leases());
              if (chunk.leases().size() < wanted || rows.size() >= limit) {
                result.complete(new LeaseStore.Moment(chunk.index(), rows));
              } else {
                readChunk(prefix, rows.getLast().lease().name(), limit, rows, result);
              }
            })
            .exceptionally(failure -> {
              result.completeExceptionally(failure);
              return null;
            });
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
    if (!response.hasLeases()) {
      throw new IllegalArgumentException("expected leases, but got " + response.getBodyCase());
    }
    return new LeaseStore.Moment(
        response.getLeases().getIndex(), ClientCodec.leases(response.getLeases()));
  }
}
