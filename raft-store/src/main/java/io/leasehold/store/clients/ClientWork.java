package io.leasehold.store.clients;

import io.leasehold.Subscription;
import io.leasehold.store.admission.Work;
import io.leasehold.store.admission.WorkBudget;
import io.leasehold.store.codec.proto.ClientProtos.Failure;
import io.leasehold.store.codec.proto.ClientProtos.Response;
import io.leasehold.store.core.Batch;
import io.leasehold.store.core.Command;
import io.leasehold.store.core.CommandKind;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * Puts one client's requests behind the port's {@link WorkBudget}. Confined to the port's thread.
 */
final class ClientWork {

  /** The units of renewals and releases that a client may have in progress outside the budget. */
  static final int EXEMPT_UNITS_MAX = 32;

  /** The part of these that may include acquires, since such a batch is a renewal too. */
  static final int EXEMPT_ACQUIRE_UNITS_MAX = 8;

  private final WorkBudget budget;
  private final String identity;
  private final WorkBudget.Demand demand = new WorkBudget.Demand();
  private int exemptUnits;

  ClientWork(WorkBudget budget, String identity) {
    this.budget = budget;
    this.identity = identity;
  }

  /** Produces a response, and completes on the port's thread. */
  interface Task extends Supplier<CompletableFuture<Response.Builder>> {}

  CompletableFuture<Response.Builder> propose(Batch batch, Task task) {
    Work work = Work.of(batch);
    boolean adds = batch.commands().stream().anyMatch(ClientWork::addsUsage);
    if (exemptUnits + work.units() > (adds ? EXEMPT_ACQUIRE_UNITS_MAX : EXEMPT_UNITS_MAX)) {
      return admit(work, task);
    }
    exemptUnits += work.units();
    return run(task, () -> exemptUnits -= work.units());
  }

  CompletableFuture<Response.Builder> admit(Work work, Task task) {
    CompletableFuture<Response.Builder> response = new CompletableFuture<>();
    var unused =
        budget.admit(
            work,
            identity,
            demand,
            place -> {
              var unusedResult = run(task, place).thenAccept(response::complete);
            },
            message -> response.complete(Failures.of(Failure.Code.LIMIT, message)));
    return response;
  }

  private static CompletableFuture<Response.Builder> run(Task task, Subscription place) {
    return CompletableFuture.completedFuture(task)
        .thenCompose(Task::get)
        .exceptionally(Failures::of)
        .whenComplete((response, never) -> place.close());
  }

  private static boolean addsUsage(Command command) {
    CommandKind.Usage usage = CommandKind.of(command).usage();
    return usage == CommandKind.Usage.ADDS_CLAIM || usage == CommandKind.Usage.ADDS_SESSION;
  }
}
