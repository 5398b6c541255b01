package io.leasehold.lock;

import static io.leasehold.lock.RecipeFixture.FOREVER;
import static io.leasehold.lock.RecipeFixture.granted;
import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.TimeUnit.DAYS;
import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.leasehold.LeaseProvider;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.function.Function;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Timeouts and cancellations of the stages that are derived from an acquisition. */
final class DerivedStageTest {

  private static final Duration TIMEOUT = Duration.ofMinutes(1);

  enum Recipe {
    SCOPE,
    PERMIT,
    READ,
    WRITE
  }

  @AutoClose private final RecipeFixture fixture = new RecipeFixture();
  private final LeaseProvider n1 = fixture.node("n1");
  private final List<HeldLease> worked = new ArrayList<>();

  @ParameterizedTest
  @EnumSource
  void timeoutWithdrawsTheRequest(Recipe recipe) {
    HeldLease holder = holder(recipe);

    var result = request(recipe).thenApply(this::work).orTimeout(1, MILLISECONDS);

    assertThat(result)
        .failsWithin(TIMEOUT)
        .withThrowableOfType(ExecutionException.class)
        .withCauseInstanceOf(TimeoutException.class);
    holder.close();
    await().untilAsserted(() -> assertThat(fixture.stored()).isEmpty());
  }

  @Test
  void everyWayToEndAChainWithdrawsTheRequest() {
    HeldLease holder = holder(Recipe.SCOPE);
    List<Consumer<CompletableFuture<? extends HeldLease>>> ways =
        List.of(
            request -> request.thenApply(this::work).cancel(false),
            request -> request.thenApply(this::work).complete("fallback"),
            request -> request.thenApply(this::work).thenRun(() -> {}).cancel(false),
            request -> request.orTimeout(1, DAYS).thenApply(this::work).cancel(false),
            request ->
                request
                    .thenRun(() -> {})
                    .completeOnTimeout(null, 1, DAYS)
                    .thenRun(() -> {})
                    .cancel(false),
            request -> request.thenRun(() -> {}).completeAsync(() -> null, Runnable::run).join(),
            request -> {
              CompletableFuture<Void> timer = new CompletableFuture<>();
              var _ = request.runAfterEither(timer, () -> {});
              timer.complete(null);
            });

    for (var way : ways) {
      way.accept(request(Recipe.SCOPE));
      assertThat(fixture.stored().getFirst().waiters()).as("way %s", ways.indexOf(way)).isZero();
    }
    holder.close();
    assertThat(worked).isEmpty();
  }

  @ParameterizedTest
  @EnumSource
  void noWayToEndACopyWithdrawsTheRequest(Recipe recipe) {
    List<Function<CompletableFuture<? extends HeldLease>, CompletableFuture<?>>> ways =
        List.of(
            request -> request.copy().completeOnTimeout(null, 1, MILLISECONDS),
            request -> request.copy().orTimeout(1, MILLISECONDS),
            request -> request.copy().thenRun(() -> {}).orTimeout(1, MILLISECONDS),
            request -> request.thenRun(() -> {}).copy().orTimeout(1, MILLISECONDS),
            request -> request.thenApply(held -> held).copy().orTimeout(1, MILLISECONDS));

    for (var way : ways) {
      HeldLease holder = holder(recipe);
      var request = request(recipe);

      await().until(way.apply(request)::isDone);
      holder.close();
      fixture.time.advance(RecipeFixture.TTL);

      assertThat(request).as("way %s", ways.indexOf(way)).isCompleted();
      granted(request).close();
    }
  }

  @Test
  void endOfTheOriginalWithdrawsTheRequestAndFailsItsCopy() {
    HeldLease holder = holder(Recipe.SCOPE);
    var result = request(Recipe.SCOPE).thenApply(this::work);
    var copy = result.copy();

    result.cancel(false);
    holder.close();

    assertThat(copy).isCompletedExceptionally();
    assertThat(worked).isEmpty();
    assertThat(fixture.stored()).isEmpty();
  }

  @Test
  void grantThatArrivesDuringTheHandlerOfATimeoutIsReleased() {
    HeldLease holder = holder(Recipe.SCOPE);
    var result = request(Recipe.SCOPE).thenApply(this::work);
    var _ = result.whenComplete((_, _) -> holder.close());

    result.completeExceptionally(new TimeoutException());

    assertThat(worked).isEmpty();
    assertThat(fixture.stored()).isEmpty();
  }

  @Test
  void anyOtherDependentKeepsTheRequest() {
    List<Function<CompletableFuture<? extends HeldLease>, CompletableFuture<?>>> others =
        List.of(
            request -> request.thenRun(() -> {}),
            CompletableFuture::allOf,
            CompletableFuture::copy,
            request -> completedFuture(null).thenCompose(_ -> request),
            request -> request.minimalCompletionStage().toCompletableFuture());

    for (var other : others) {
      HeldLease holder = holder(Recipe.SCOPE);
      var request = request(Recipe.SCOPE);
      var dependent = other.apply(request);
      request.thenApply(this::work).cancel(false);
      holder.close();

      assertThat(dependent).isCompleted();
      assertThat(worked).isEmpty();
      granted(request).close();
    }
  }

  /** The JDK removes a stage from the request's dependents when its other source completes it. */
  @Test
  void otherDependentKeepsTheRequestAfterAStageHasLeftIt() {
    HeldLease holder = holder(Recipe.SCOPE);
    var request = request(Recipe.SCOPE);
    var chain = completedFuture(null).thenCompose(_ -> request).thenApply(this::work);
    CompletableFuture<Void> slow = new CompletableFuture<>();
    var _ = request.runAfterEither(slow, () -> {});

    slow.complete(null);
    holder.close();

    assertThat(chain).isCompletedWithValue("done");
  }

  @Test
  void blockedThreadKeepsTheRequest() {
    HeldLease holder = holder(Recipe.SCOPE);
    var request = request(Recipe.SCOPE);
    var blocked = new FutureTask<HeldLease>(request::join);
    Thread thread = Thread.ofPlatform().start(blocked);
    await().until(() -> thread.getState() == Thread.State.WAITING);

    request.thenApply(this::work).cancel(false);
    holder.close();

    assertThat(blocked).succeedsWithin(TIMEOUT).matches(HeldLease::checkAlive);
  }

  @ParameterizedTest
  @EnumSource
  void actionThatWaitsForItsExecutorStillReceivesAGrantThatHasArrived(Recipe recipe) {
    List<Runnable> queued = new ArrayList<>();
    Executor busy = queued::add;
    HeldLease holder = holder(recipe);
    var result = request(recipe).thenApplyAsync(this::work, busy);
    holder.close();
    fixture.time.advance(RecipeFixture.TTL);

    result.completeExceptionally(new TimeoutException());
    queued.forEach(Runnable::run);

    assertThat(worked).hasSize(1);
    assertThat(fixture.stored()).isEmpty();
  }

  @Test
  void workThatHasStartedKeepsItsLease() {
    HeldLease holder = holder(Recipe.SCOPE);
    var request = request(Recipe.SCOPE);
    var result = request.thenCompose(_ -> new CompletableFuture<>());
    holder.close();

    result.cancel(true);

    assertThat(granted(request).checkAlive()).isTrue();
  }

  private String work(HeldLease held) {
    worked.add(held);
    var _ = held.release();
    return "done";
  }

  private HeldLease holder(Recipe recipe) {
    return granted(request(recipe == Recipe.READ ? Recipe.WRITE : recipe));
  }

  private CompletableFuture<? extends HeldLease> request(Recipe recipe) {
    return switch (recipe) {
      case SCOPE -> fixture.all(n1, FOREVER, "a");
      case PERMIT -> fixture.permit(n1, 1, FOREVER);
      case READ -> fixture.read(n1, FOREVER);
      case WRITE -> fixture.write(n1, FOREVER);
    };
  }
}
