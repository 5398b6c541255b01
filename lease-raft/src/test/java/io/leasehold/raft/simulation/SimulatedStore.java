package io.leasehold.raft.simulation;

import io.leasehold.Subscription;
import io.leasehold.raft.MinimalStore;
import io.leasehold.store.StoreStatus;
import io.leasehold.store.WholeTableReading;
import io.leasehold.store.core.Batch;
import io.leasehold.store.core.BatchReply;
import io.leasehold.store.core.Claim;
import io.leasehold.store.core.ClaimPage;
import io.leasehold.store.core.Limits;
import io.leasehold.store.core.MapLeaseTable;
import io.leasehold.store.core.SessionId;
import io.leasehold.store.member.replica.Combiner;
import io.leasehold.store.protocol.ProposeException;
import io.leasehold.store.protocol.StoreFigures;
import io.leasehold.store.protocol.codec.BatchCodec;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.jspecify.annotations.Nullable;

/** The store as one process sees it: its own replica, and the others over the network. */
final class SimulatedStore implements MinimalStore, Combiner.Log {

  private static final long READ_NANOS_MAX = 5_000_000_000L;

  private final SimulatedGroup group;
  private final SimulatedReplica replica;
  private final Combiner combiner;

  SimulatedStore(SimulatedGroup group, SimulatedReplica replica) {
    this.group = group;
    this.replica = replica;
    this.combiner =
        new Combiner(
            this,
            new BatchCodec(Limits.DEFAULT),
            group::commitTime,
            replica.process(),
            replica.process());
    var _ = replica.watch(combiner);
  }

  @Override
  public boolean isGateOpen() {
    return replica.isGateOpen();
  }

  @Override
  public String node() {
    return replica.node();
  }

  @Override
  public CompletionStage<BatchReply> propose(Batch batch, int attempt) {
    return submit(List.of(batch), attempt).thenApply(replies -> replies.getFirst());
  }

  @Override
  public CompletionStage<BatchReply> proposeCombined(Batch batch, int attempt, Duration maxDelay) {
    return combiner.propose(batch, attempt, maxDelay);
  }

  @Override
  public CompletionStage<BatchReply> propose(Batch batch, ByteString encoded, int attempt) {
    return propose(batch, attempt);
  }

  @Override
  public CompletionStage<List<BatchReply>> proposeAll(
      List<Batch> batches, ByteString encoded, int attempt) {
    if (!group.allMembersRead(batches)) {
      group.world().count(Occurrence.REMOTE_ENTRY_SPLIT);
      return CompletableFuture.completedFuture(List.of());
    }
    return submit(batches, replica.knownLeader().isPresent() ? 0 : attempt);
  }

  private CompletionStage<List<BatchReply>> submit(List<Batch> batches, int attempt) {
    CompletableFuture<List<BatchReply>> result = new CompletableFuture<>();
    String to = target(attempt);
    // The transport has its own thread, so the process may pause before the batch is sent.
    replica.process().execute(() -> send(batches, to, result));
    replica.process().reached(SimulatedProcess.Moment.HANDED_OVER);
    return result;
  }

  private void send(List<Batch> batches, String to, CompletableFuture<List<BatchReply>> result) {
    group
        .network()
        .send(
            node(),
            to,
            () ->
                group.inProcess(
                    to,
                    member ->
                        member.receive(
                            batches,
                            (reply, failure) ->
                                group
                                    .network()
                                    .send(to, node(), () -> respond(result, reply, failure)))));
    replica.process().reached(SimulatedProcess.Moment.SENT);
  }

  /** Chooses the known leader for the first attempt, and the members in turn for retries. */
  private String target(int attempt) {
    List<String> members = group.members();
    String first = replica.knownLeader().orElse(node());
    return members.get((members.indexOf(first) + attempt) % members.size());
  }

  private void respond(
      CompletableFuture<List<BatchReply>> result,
      @Nullable List<BatchReply> reply,
      @Nullable ProposeException failure) {
    replica.process().reached(SimulatedProcess.Moment.ANSWERED);
    replica
        .process()
        .run(() -> {
          if (failure != null) {
            result.completeExceptionally(failure);
          } else {
            result.complete(reply);
          }
        });
  }

  @Override
  public Subscription watch(Watcher watcher) {
    return replica.watch(watcher);
  }

  @Override
  public CompletionStage<Reading> readAt(long index) {
    CompletableFuture<Reading> result = new CompletableFuture<>();
    group
        .world()
        .after(
            READ_NANOS_MAX,
            () ->
                replica
                    .process()
                    .run(() ->
                        result.completeExceptionally(
                            new ProposeException("this replica is too far behind", true, null))));
    replica.readAt(index, _ -> result.complete(new TableReading()));
    return result;
  }

  @Override
  public CompletionStage<Long> confirmRead() {
    return replica.reads().confirm();
  }

  @Override
  public StoreStatus status() {
    return new StoreStatus(
        node(),
        replica.considersItselfLeader() ? StoreStatus.Role.LEADER : StoreStatus.Role.FOLLOWER,
        replica.knownLeader(),
        replica.knownTerm(),
        replica.applied(),
        replica.table().state().leaseTimeNanos(),
        group.addresses(),
        List.of(),
        Optional.empty(),
        Optional.empty(),
        Map.of(),
        Optional.empty(),
        false);
  }

  @Override
  public StoreFigures figures() {
    return StoreFigures.NONE;
  }

  /** Reads the current table on each call, like the production implementation. */
  private final class TableReading implements WholeTableReading {

    @Override
    public MapLeaseTable table() {
      return replica.table();
    }

    @Override
    public Moment all() {
      return new Moment(replica.applied(), replica.table().leases());
    }

    @Override
    public Moment find(String name) {
      return new Moment(replica.applied(), replica.table().find(name).stream().toList());
    }

    @Override
    public ClaimPage claims(SessionId session, Optional<Claim> after, int limit) {
      after.ifPresent(_ -> group.world().count(Occurrence.LARGE_SESSION_CLAIMS_PAGED));
      return WholeTableReading.super.claims(session, after, limit);
    }
  }
}
