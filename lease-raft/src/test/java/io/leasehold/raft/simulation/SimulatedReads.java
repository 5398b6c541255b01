package io.leasehold.raft.simulation;

import io.leasehold.store.member.ratis.ReadIndex;
import io.leasehold.store.protocol.ProposeException;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Runs a member's real {@link ReadIndex} over the simulated network. */
final class SimulatedReads implements ReadIndex.Group {

  private final SimulatedGroup group;
  private final SimulatedReplica replica;
  private final ReadIndex index;

  SimulatedReads(SimulatedGroup group, SimulatedReplica replica) {
    this.group = group;
    this.replica = replica;
    this.index = new ReadIndex(replica.node(), this, replica.process(), replica.process());
  }

  /** See {@link io.leasehold.store.protocol.LeaseStore#confirmRead}. */
  CompletionStage<Long> confirm() {
    return index
        .confirm()
        .thenCompose(commit -> {
          CompletableFuture<Long> applied = new CompletableFuture<>();
          replica.readAt(commit.index(), _ -> applied.complete(commit.index()));
          if (!applied.isDone()) {
            var _ =
                replica
                    .process()
                    .schedule(
                        ReadIndex.TIMEOUT,
                        () -> applied.completeExceptionally(failure("this replica lags")));
          }
          return applied;
        });
  }

  @Override
  public long term() {
    return group.termOf(replica.node());
  }

  @Override
  public Optional<ReadIndex.Lead> lead() {
    return replica.commit().map(commit -> new ReadIndex.Lead(commit, Set.copyOf(group.members())));
  }

  @Override
  public CompletionStage<Long> askTerm(String voter) {
    return ask(voter, other -> CompletableFuture.completedFuture(other.reads().term()));
  }

  @Override
  public CompletionStage<ReadIndex.Commit> askLeader(long ownTerm) {
    return replica
        .knownLeader()
        .filter(leader -> !leader.equals(replica.node()))
        .map(
            leader -> ask(leader, other -> other.reads().index.confirmFor(replica.node(), ownTerm)))
        .orElseGet(() -> CompletableFuture.failedFuture(failure("no leader is known")));
  }

  private <T> CompletionStage<T> ask(
      String to, Function<SimulatedReplica, CompletionStage<T>> request) {
    CompletableFuture<T> result = new CompletableFuture<>();
    Consumer<SimulatedReplica> handler =
        other -> {
          var _ =
              request
                  .apply(other)
                  .whenComplete((value, failure) -> respond(to, result, value, failure));
        };
    group.network().send(replica.node(), to, () -> group.inProcess(to, handler));
    return result;
  }

  private <T> void respond(
      String from, CompletableFuture<T> result, @Nullable T value, @Nullable Throwable failure) {
    Runnable arrival =
        failure == null
            ? () -> result.complete(value)
            : () -> result.completeExceptionally(failure);
    group.network().send(from, replica.node(), () -> replica.process().run(arrival));
  }

  private static ProposeException failure(String why) {
    return new ProposeException(why, true, null);
  }
}
