package io.leasehold.harness.chaos.workload;

import io.leasehold.LeaseEvent;
import io.leasehold.LeaseInspector;
import io.leasehold.LeaseStatus;
import io.leasehold.harness.check.history.Handle;
import io.leasehold.harness.check.history.HistoryEvent.Invoke;
import io.leasehold.harness.check.history.HistoryEvent.Read;
import io.leasehold.harness.check.history.HistoryEvent.Return;
import io.leasehold.harness.check.history.HistoryEvent.Watched;
import io.leasehold.harness.check.history.HttpOwners;
import io.leasehold.harness.check.history.Recipe;
import io.leasehold.time.Timer;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Records lease events from a watch, reads leases, and occasionally revokes the grant that it has
 * read. Confined to the workload's timer.
 */
final class Operator {

  private static final Duration READ_PAUSE = Duration.ofMillis(400);

  private final String node;
  private final int run;
  private final List<String> leases;
  private final LeaseInspector inspector;
  private final Recorder recorder;
  private final Timer timer;
  private final Mix mix;
  private long revocationDue;
  private boolean stopped;

  Operator(
      String node,
      int run,
      List<String> leases,
      LeaseInspector inspector,
      Recorder recorder,
      Timer timer,
      Mix mix) {
    this.node = node;
    this.run = run;
    this.leases = leases;
    this.inspector = inspector;
    this.recorder = recorder;
    this.timer = timer;
    this.mix = mix;
  }

  void start() {
    var _ = inspector.watchAll(this::observe); // Stays subscribed until the process exits.
    planRevocation();
    readLater();
  }

  void stop() {
    stopped = true;
  }

  private void observe(LeaseEvent event) {
    long at = recorder.now(); // First, because this waits while the heap is exhausted.
    if (LargeSession.contains(event.name()) || event.name().startsWith(Recipe.PREFIX)) {
      // Skip these leases' events, because the history does not record their calls either.
      return;
    }
    recorder.write(
        new Watched(
            at,
            node,
            run,
            event.kind(),
            event.name(),
            event.owner(),
            HttpOwners.nodeOf(event.owner()).orElse(processOf(event.node())),
            event.fencingToken()));
  }

  /** The store shows a remote client as {@code identity/name}; the history uses the name. */
  private static @Nullable String processOf(@Nullable String holder) {
    return holder == null ? null : holder.substring(holder.indexOf('/') + 1);
  }

  private void readLater() {
    var _ = timer.schedule(READ_PAUSE, this::read);
  }

  private void read() {
    if (stopped) {
      return;
    }
    Handle operator = new Handle(node, run, "operator", leases.get(mix.oneOf(leases.size())));
    long before = recorder.now();
    var _ =
        inspector
            .find(operator.lease())
            .thenAccept(found -> {
              long at = recorder.now();
              long token = found.map(LeaseStatus::fencingToken).orElse(0L);
              recorder.write(new Read(at, before, operator, token));
              var unusedTask = timer.schedule(Duration.ZERO, () -> revokeIfDue(operator, token));
            })
            .whenComplete((_, _) -> readLater());
  }

  private void planRevocation() {
    revocationDue = recorder.now() + mix.untilRevocation().toNanos();
  }

  private void revokeIfDue(Handle operator, long token) {
    if (token == 0 || stopped || recorder.now() - revocationDue < 0) {
      return;
    }
    planRevocation();
    long call = recorder.nextCall();
    recorder.write(Invoke.revoke(recorder.now(), call, operator, token));
    var _ =
        inspector
            .revoke(operator.lease(), token, "revoked by the chaos workload")
            .whenComplete((done, failure) -> recorder.write(returnEvent(call, done, failure)));
  }

  private Return returnEvent(long call, @Nullable Boolean done, @Nullable Throwable failure) {
    if (failure == null) {
      return Return.answered(recorder.now(), call, Boolean.TRUE.equals(done));
    }
    return recorder.failed(call, failure);
  }
}
