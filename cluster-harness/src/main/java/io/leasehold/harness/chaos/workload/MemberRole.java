package io.leasehold.harness.chaos.workload;

import io.leasehold.LeaseProvider;
import io.leasehold.internal.concurrent.LogQueue;
import io.leasehold.raft.RaftLeases;
import io.leasehold.store.Member;
import io.leasehold.store.StoreStatus;
import java.io.IOException;
import java.io.PrintStream;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/** A member, which also records its replica's digests and exits when its store fails. */
final class MemberRole implements Role {

  private static final String ADD = "add ";
  private static final Duration REPLICA_PAUSE = Duration.ofMillis(100);
  private static final Duration HEALTH_PAUSE = Duration.ofMillis(200);

  private final String id;
  private final RaftLeases leases;
  private final LargeSession large;
  private final PrintStream responses;
  private CompletableFuture<Boolean> committed = CompletableFuture.completedFuture(false);

  MemberRole(
      String id, RaftLeases leases, ReplicaWatch replica, WorkTimer timer, PrintStream responses) {
    this.id = id;
    this.leases = leases;
    this.large = new LargeSession(leases);
    this.responses = responses;
    new WorkTimer("replica").repeat(REPLICA_PAUSE, replica::poll);
    timer.repeat(HEALTH_PAUSE, () -> endIfFailed(leases.status()));
  }

  @Override
  public LeaseProvider leases() {
    return leases;
  }

  @Override
  public String status() {
    StoreStatus status = leases.status();
    return "%s %s %s %s %s"
        .formatted(
            status.role(),
            status.leader().orElse("-"),
            status.term(),
            status.appliedIndex(),
            status.waitsFor().isEmpty() ? "member" : "waiting");
  }

  @Override
  public boolean execute(String command) {
    switch (command) {
      case "transfer" -> {
        var _ =
            leases
                .admin()
                .transferLeadership(id)
                .whenComplete((done, failure) ->
                    responses.println("@transfer " + (failure == null ? done : failure)));
      }
      case "committed" -> responses.println("@committed " + isAdditionCommitted());
      case "lock-log" -> responses.println("@lock-log " + lockLog());
      case "block" -> responses.println("@block " + large.block());
      case "grow" -> responses.println("@grow " + large.grow());
      case "unblock" -> large.unblock();
      case "held" -> responses.println("@held " + large.held());
      default -> {
        if (command.startsWith(ADD)) {
          var _ = leases.admin().addMember(Member.parse(command.substring(ADD.length())));
        } else {
          return false;
        }
      }
    }
    return true;
  }

  private String lockLog() {
    try {
      LeakedLogLock.plant(leases);
      return "true";
    } catch (ReflectiveOperationException | IOException | RuntimeException e) {
      return e.toString();
    }
  }

  /**
   * Returns, without blocking, whether this node's addition is committed. A node counts as a member
   * earlier, once it has received the joint configuration. Listings go through the log, so one
   * completed listing proves that the joint configuration is committed, and a second one proves it
   * for the final configuration.
   */
  private boolean isAdditionCommitted() {
    if (committed.isDone() && !committed.join()) {
      committed =
          leases
              .inspector()
              .listPrefix(id, "", 1)
              .thenCompose(_ -> leases.inspector().listPrefix(id, "", 1))
              .handle((_, failure) -> failure == null)
              .toCompletableFuture();
    }
    return committed.getNow(false);
  }

  private void endIfFailed(StoreStatus status) {
    status
        .failure()
        .ifPresent(why -> {
          if (status.dismissed()) {
            responses.println("@dismissed");
          }
          responses.println("@failed " + why.replace('\n', ' '));
          LogQueue.SHARED.flush();
          Runtime.getRuntime().halt(WorkloadCommand.STORE_FAILED);
        });
  }
}
