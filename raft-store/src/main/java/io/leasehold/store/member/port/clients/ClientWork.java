package io.leasehold.store.member.port.clients;

import io.leasehold.Subscription;
import io.leasehold.store.core.Batch;
import io.leasehold.store.member.port.admission.Throttle;
import io.leasehold.store.member.port.admission.WorkBudget;
import io.leasehold.store.protocol.Work;
import io.leasehold.store.protocol.proto.ClientProtos.Failure;
import io.leasehold.store.protocol.proto.ClientProtos.Response;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * Puts one client's requests behind the port's {@link WorkBudget}. Confined to the port's thread.
 *
 * <p>Reads of up to 16 leases need no budget. A batch can pass an earlier one of its session that
 * waits here. The store then rejects the earlier batch as stale, so it has no effect.
 */
final class ClientWork {

  /** The {@linkplain Work#isExempt exempt} batches that a client may have in progress. */
  static final int RENEWALS_MAX = 32;

  private final WorkBudget budget;
  private final String identity;
  private final WorkBudget.Demand demand = new WorkBudget.Demand();
  private int renewals;

  ClientWork(WorkBudget budget, String identity) {
    this.budget = budget;
    this.identity = identity;
  }

  /** Produces a response, and completes on the port's thread. */
  interface Task extends Supplier<CompletableFuture<Response.Builder>> {}

  CompletableFuture<Response.Builder> propose(Batch batch, Task task) {
    if (!Work.isExempt(batch) || renewals >= RENEWALS_MAX) {
      return admit(Work.of(batch), task);
    }
    renewals++;
    return run(task, () -> renewals--);
  }

  /** Notes that a batch goes to the log. */
  Throttle.Request proposed(Duration delay) {
    return budget.throttle().start(delay);
  }

  CompletableFuture<Response.Builder> admit(Work work, Task task) {
    CompletableFuture<Response.Builder> response = new CompletableFuture<>();
    var _ =
        budget.admit(
            work,
            identity,
            demand,
            place -> {
              var unusedResult = run(task, place).thenAccept(response::complete);
            },
            message -> response.complete(rejection(message)));
    return response;
  }

  /** A member that commits nothing asks for no pause, because the client should try another. */
  private Response.Builder rejection(String message) {
    Response.Builder response = Failures.of(Failure.Code.LIMIT, message);
    response.getFailureBuilder().setBackOff(budget.throttle().isCommitting());
    return response;
  }

  private static CompletableFuture<Response.Builder> run(Task task, Subscription place) {
    return CompletableFuture.completedFuture(task)
        .thenCompose(Task::get)
        .exceptionally(Failures::of)
        .whenComplete((_, _) -> place.close());
  }
}
