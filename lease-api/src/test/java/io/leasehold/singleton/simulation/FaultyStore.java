package io.leasehold.singleton.simulation;

import static io.leasehold.testing.Proxies.forward;
import static io.leasehold.testing.Proxies.proxy;
import static java.util.concurrent.CompletableFuture.completedStage;
import static java.util.concurrent.CompletableFuture.failedStage;

import io.leasehold.Checkpoint;
import io.leasehold.Lease;
import io.leasehold.LeaseIndeterminateException;
import io.leasehold.LeaseInspector;
import io.leasehold.LeaseProvider;
import io.leasehold.LeaseSettings;
import io.leasehold.LeaseUnavailableException;
import io.leasehold.SavedCheckpoint;
import io.leasehold.internal.job.BriefHold;
import io.leasehold.internal.job.JobRequest;
import io.leasehold.time.Timer;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;

/** Delays and fails one process' use of the job's checkpoint. Not thread-safe. */
final class FaultyStore {

  private final JobSimulation world;
  private final Instance instance;
  private Timer.Cancellable lateSave = () -> {};

  FaultyStore(JobSimulation world, Instance instance) {
    this.world = world;
    this.instance = instance;
  }

  LeaseProvider decorate(LeaseProvider provider) {
    return mapResults(
        LeaseProvider.class,
        provider,
        (_, result) ->
            switch (result) {
              case Lease lease when lease.settings().name().equals(world.name) ->
                  mapResults(
                      Lease.class,
                      lease,
                      (_, it) -> it instanceof Checkpoint real ? new Faulty(real) : it);
              case LeaseInspector inspector when world.bug == PlantedBug.HIDDEN_REQUEST ->
                  mapResults(
                      LeaseInspector.class,
                      inspector,
                      (method, it) ->
                          method.equals("findCheckpoint") ? completedStage(Optional.empty()) : it);
              case LeaseInspector inspector when world.bug == PlantedBug.STALE_PAUSE ->
                  mapResults(
                      LeaseInspector.class,
                      inspector,
                      (method, it) ->
                          method.equals("findCheckpoint")
                              ? ((CompletionStage<?>) it)
                                  .thenApply(saved ->
                                      ((Optional<?>) saved)
                                          .map(found -> maybeResumed((SavedCheckpoint) found)))
                              : it);
              case Lease lease when lease.settings().name().endsWith("/position") ->
                  mapResults(
                      Lease.class,
                      lease,
                      (method, it) ->
                          it instanceof Checkpoint real && world.bug == PlantedBug.UNFENCED_POSITION
                              ? unfenced(real, lease.settings())
                              : method.equals("acquire") ? delayed((CompletionStage<?>) it) : it);
              default -> result;
            });
  }

  private SavedCheckpoint maybeResumed(SavedCheckpoint saved) {
    return saved.name().endsWith("/pause") && world.random.nextBoolean()
        ? new SavedCheckpoint(saved.name(), JobRequest.TAG + "1 resume 0", 1, false)
        : saved;
  }

  private Checkpoint unfenced(Checkpoint real, LeaseSettings settings) {
    return proxy(
        Checkpoint.class,
        (_, method, arguments) -> {
          if (!method.getName().equals("saveAsync")) {
            return forward(real, method, arguments);
          }
          Lease late = world.cluster.node("operator").lease(settings.withOwner("late"));
          world.after(
              world.upTo(world.period.multipliedBy(2)),
              () -> {
                var _ =
                    BriefHold.of(
                        late,
                        world.period,
                        it -> it.saveAsync((String) arguments[0]).thenApply(_ -> true));
              });
          return completedStage(null);
        });
  }

  private static <T> T mapResults(Class<T> type, T target, BiFunction<String, Object, Object> map) {
    return proxy(
        type,
        (_, method, arguments) -> {
          Object result = forward(target, method, arguments);
          return result == null ? null : map.apply(method.getName(), result);
        });
  }

  private final class Faulty implements Checkpoint {
    private final Checkpoint real;

    Faulty(Checkpoint real) {
      this.real = real;
    }

    @Override
    public CompletionStage<Optional<SavedCheckpoint>> readAsync() {
      if (strikes(Fault.UNAVAILABLE_STORE)) {
        return delayed(failedStage(new LeaseUnavailableException("no leader")));
      }
      return delayed(
          real.readAsync()
              .thenApply(saved ->
                  switch (world.bug) {
                    case STALE_READ -> world.previousRecord().or(() -> saved);
                    case FORGOTTEN_RECORD -> Optional.empty();
                    default -> saved;
                  }));
    }

    @Override
    public CompletionStage<Void> saveAsync(String text) {
      lateSave.cancel(); // It cannot take effect after a later change.
      if (strikes(Fault.UNAVAILABLE_STORE)) {
        return delayed(failedStage(new LeaseUnavailableException("no leader")));
      }
      if (strikes(Fault.UNKNOWN_SAVE)) {
        switch (world.random.nextInt(3)) {
          case 0 -> {
            var _ = apply(text);
          }
          case 1 -> applyWithin(Duration.ofSeconds(1), text);
          default -> {}
        }
        return delayed(failedStage(new LeaseIndeterminateException("no response")));
      }
      if (world.bug == PlantedBug.EARLY_CONFIRMATION) {
        applyWithin(world.period, text);
        return completedStage(null);
      }
      return delayed(apply(text));
    }

    private void applyWithin(Duration longest, String text) {
      lateSave =
          instance.timer.schedule(
              world.upTo(longest),
              () -> {
                var _ = apply(text);
              });
    }

    private CompletionStage<Void> apply(String text) {
      return real.saveAsync(text).thenRun(() -> world.saved(instance));
    }

    @Override
    public CompletionStage<Void> deleteAsync() {
      lateSave.cancel();
      return real.deleteAsync();
    }
  }

  private boolean strikes(Fault fault) {
    boolean strikes = world.strikes(fault, 8);
    if (strikes) {
      instance.disturb(Duration.ZERO);
    }
    return strikes;
  }

  /** The latency is no fault. It lets one fall between a save and its confirmation. */
  private <T> CompletionStage<T> delayed(CompletionStage<T> response) {
    CompletableFuture<Void> arrived = new CompletableFuture<>();
    var _ =
        response.whenComplete((_, _) -> {
          var _ =
              instance.timer.schedule(
                  world.upTo(JobSimulation.LATENCY), () -> arrived.complete(null));
        });
    return arrived.thenCompose(_ -> response);
  }
}
