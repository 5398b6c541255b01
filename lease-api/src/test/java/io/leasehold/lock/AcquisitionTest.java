package io.leasehold.lock;

import static io.leasehold.lock.RecipeFixture.FOREVER;
import static io.leasehold.lock.RecipeFixture.STEP;
import static io.leasehold.lock.RecipeFixture.TTL;
import static io.leasehold.lock.RecipeFixture.failure;
import static io.leasehold.lock.RecipeFixture.granted;
import static io.leasehold.lock.RecipeFixture.settings;
import static java.time.Duration.ZERO;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.leasehold.InvalidLeaseArgumentException;
import io.leasehold.LeaseLost;
import io.leasehold.LeaseProvider;
import io.leasehold.LeaseStatus;
import io.leasehold.LeaseUnavailableException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The deadline, cancellation, failures and provider shutdown, which all recipes handle alike. */
final class AcquisitionTest {

  /** More steps than any recipe takes. */
  private static final int STEPS = 16;

  /** The step at which the blocker releases; every recipe is waiting by then. */
  private static final int UNBLOCKED = 6;

  @AutoClose private final RecipeFixture fixture = new RecipeFixture();

  enum Recipe {
    PERMIT,
    READ,
    WRITE,
    ALL;

    CompletableFuture<? extends HeldLease> start(
        RecipeFixture fixture, LeaseProvider node, Duration maxWait) {
      return switch (this) {
        case PERMIT -> fixture.permit(node, 3, maxWait);
        case READ -> fixture.read(node, maxWait);
        case WRITE -> fixture.write(node, maxWait);
        case ALL -> fixture.all(node, maxWait, "a", "b", "c");
      };
    }

    /** Acquires leases that make the recipe wait, and returns an action that releases them. */
    Runnable block(RecipeFixture fixture) {
      return block(fixture, fixture.node("blocker"));
    }

    Runnable block(RecipeFixture fixture, LeaseProvider node) {
      List<? extends HeldLease> held =
          switch (this) {
            case PERMIT ->
                Stream.generate(() -> granted(fixture.permit(node, 3, ZERO))).limit(3).toList();
            case READ -> List.of(granted(fixture.write(node, ZERO)));
            case WRITE -> List.of(granted(fixture.read(node, ZERO)));
            case ALL -> List.of(granted(fixture.all(node, ZERO, "b")));
          };
      return () -> held.forEach(HeldLease::close);
    }
  }

  private interface Fault {
    void inject(RecipeFixture fixture, CompletableFuture<?> call);
  }

  /** Injects a fault at each step, with and without contention, and checks that nothing remains. */
  private static void assertCleanAtEachStep(Recipe recipe, Duration recovery, Fault fault) {
    for (boolean contended : List.of(false, true)) {
      for (int faultStep = 0; faultStep < STEPS; faultStep++) {
        try (RecipeFixture fixture = new RecipeFixture()) {
          Runnable unblock = contended ? recipe.block(fixture) : () -> {};
          var call = recipe.start(fixture, fixture.slowNode("n1"), FOREVER);
          for (int step = 0; step < STEPS; step++) {
            if (step == UNBLOCKED) {
              unblock.run();
            }
            if (step == faultStep) {
              assertThat(call.isDone() || step < STEPS - 1).as("all steps are covered").isTrue();
              fault.inject(fixture, call);
            }
            fixture.time.advance(STEP);
          }
          var _ = call.thenAccept(HeldLease::release);
          fixture.time.advance(recovery);

          String scenario = "contended %s, step %s".formatted(contended, faultStep);
          assertThat(call).as(scenario).isDone();
          assertThat(fixture.stored()).as(scenario).isEmpty();
        }
      }
    }
  }

  @ParameterizedTest
  @EnumSource
  void cancellationAtAnyStepLeavesNothing(Recipe recipe) {
    assertCleanAtEachStep(recipe, ZERO, (_, call) -> call.cancel(false));
  }

  @ParameterizedTest
  @EnumSource
  void disconnectionAtAnyStepLeavesNothing(Recipe recipe) {
    assertCleanAtEachStep(
        recipe,
        TTL.multipliedBy(3),
        (fixture, _) -> {
          fixture.cluster.disconnect("n1");
          fixture.time.schedule(TTL.multipliedBy(2), () -> fixture.cluster.reconnect("n1"));
        });
  }

  @ParameterizedTest
  @EnumSource
  void closingTheProviderAtAnyStepLeavesNothing(Recipe recipe) {
    assertCleanAtEachStep(recipe, TTL, (fixture, _) -> fixture.node("n1").close());
  }

  @ParameterizedTest
  @EnumSource
  void timeoutSaysWhetherThisProcessHoldsTheLease(Recipe recipe) {
    LeaseProvider node = fixture.node("n1");
    Runnable unblock = recipe.block(fixture, node);
    var nested =
        LeaseScope.use(
            recipe.start(fixture, node, STEP), _ -> CompletableFuture.completedFuture(true));
    fixture.time.advance(STEP);

    assertThat(failure(nested))
        .isInstanceOf(TimeoutException.class)
        .hasMessageContaining("this process holds lease");
    assertThat(failure(recipe.start(fixture, node, ZERO)))
        .hasMessageContaining("this process holds lease");

    unblock.run();
    var _ = recipe.block(fixture);
    assertThat(failure(recipe.start(fixture, node, ZERO)))
        .isInstanceOf(TimeoutException.class)
        .hasMessageNotContaining("this process");
  }

  @ParameterizedTest
  @EnumSource
  void timeoutComesAtMaxWaitAndLeavesNothing(Recipe recipe) {
    Runnable unblock = recipe.block(fixture);
    List<String> before = fixture.storedNames();
    var call = recipe.start(fixture, fixture.slowNode("n1"), Duration.ofMinutes(1));

    fixture.time.advance(Duration.ofMinutes(1).minusNanos(1));
    assertThat(call).isNotDone();
    fixture.time.advance(Duration.ofNanos(1));

    assertThat(failure(call))
        .isInstanceOf(TimeoutException.class)
        .hasMessageContaining("was not acquired within");
    assertThat(fixture.storedNames()).isEqualTo(before);
    unblock.run();
    assertThat(fixture.stored()).isEmpty();
  }

  @ParameterizedTest
  @EnumSource
  void timeoutNeedsNoResponseFromTheStore(Recipe recipe) {
    LeaseProvider node = fixture.node("n1");
    fixture.cluster.pause("n1");
    var call = recipe.start(fixture, node, STEP);

    fixture.time.advance(STEP);

    assertThat(failure(call)).isInstanceOf(TimeoutException.class);
  }

  @ParameterizedTest
  @EnumSource
  void contendedZeroWaitTimesOutAndLeavesTheStoreUnchanged(Recipe recipe) {
    var _ = recipe.block(fixture);
    List<LeaseStatus> before = fixture.stored();

    assertThat(failure(recipe.start(fixture, fixture.node("n1"), ZERO)))
        .isInstanceOf(TimeoutException.class);
    assertThat(fixture.stored()).isEqualTo(before);
  }

  @ParameterizedTest
  @EnumSource
  void grantOutlastsMaxWaitAndIsRenewed(Recipe recipe) {
    HeldLease held = granted(recipe.start(fixture, fixture.node("n1"), STEP));

    fixture.time.advance(TTL.multipliedBy(5));

    assertThat(held.checkAlive()).isTrue();
    assertThat(held.remaining()).isPositive().isLessThan(TTL);
  }

  @ParameterizedTest
  @EnumSource
  void closingTheProviderLeavesAGrantToExpire(Recipe recipe) {
    HeldLease held = granted(recipe.start(fixture, fixture.node("n1"), ZERO));
    List<String> names = fixture.storedNames();
    List<LeaseLost.Reason> losses = new ArrayList<>();
    held.onLost(lost -> losses.add(lost.reason()));

    fixture.node("n1").close();

    assertThat(losses).containsExactly(LeaseLost.Reason.CLOSED);
    assertThat(fixture.storedNames()).isEqualTo(names);
    fixture.time.advance(TTL);
    assertThat(fixture.stored()).isEmpty();
  }

  @ParameterizedTest
  @EnumSource
  void closingTheProviderFreesTheLeasesOfAWaiterImmediately(Recipe recipe) {
    var _ = recipe.block(fixture);
    List<LeaseStatus> before = fixture.stored();
    LeaseProvider node = fixture.node("n1");
    var call = recipe.start(fixture, node, FOREVER);

    node.close();

    assertThat(failure(call)).isInstanceOf(LeaseUnavailableException.class);
    assertThat(fixture.stored()).isEqualTo(before);
    assertThat(failure(recipe.start(fixture, node, FOREVER)))
        .isInstanceOf(LeaseUnavailableException.class);
  }

  @ParameterizedTest
  @EnumSource
  void invalidMaxWaitIsRejectedByTheCall(Recipe recipe) {
    for (Duration maxWait : Arrays.asList(null, STEP.negated())) {
      assertThatThrownBy(() -> recipe.start(fixture, fixture.node("n1"), maxWait).join())
          .isInstanceOf(InvalidLeaseArgumentException.class)
          .hasMessageStartingWith("maxWait");
    }
  }

  @Test
  void interruptWithdrawsABlockedCall() {
    Runnable unblock = Recipe.PERMIT.block(fixture);
    LeaseSemaphore exports = LeaseSemaphore.of(fixture.node("n1"), settings("exports"), 3);
    Attempt waiter = Attempt.of(() -> exports.acquire(FOREVER).close());
    waiter.awaitBlocked();

    waiter.thread().interrupt();

    assertThat(waiter.failure()).isInstanceOf(InterruptedException.class);
    unblock.run();
    assertThat(fixture.stored()).isEmpty();
  }

  @Test
  void interruptedThreadAcquiresNothing() {
    LeaseSemaphore exports = LeaseSemaphore.of(fixture.node("n1"), settings("exports"), 3);
    Thread.currentThread().interrupt();

    assertThatThrownBy(() -> exports.acquire(ZERO)).isInstanceOf(InterruptedException.class);
    assertThat(fixture.stored()).isEmpty();
  }

  @Test
  void blockedCallThrowsItsTimeoutOrTheStoresFailure() {
    var _ = Recipe.PERMIT.block(fixture);
    LeaseSemaphore exports = LeaseSemaphore.of(fixture.node("n1"), settings("exports"), 3);

    assertThatThrownBy(() -> exports.acquire(STEP))
        .isInstanceOf(TimeoutException.class)
        .hasMessage("A permit of \"exports\" was not acquired within 1 ms");
    fixture.node("n1").close();
    assertThatThrownBy(() -> exports.acquire(FOREVER))
        .isInstanceOf(LeaseUnavailableException.class);
  }

  @Test
  void callersWithTheSameOwnerExcludeEachOther() {
    LeaseScope first = granted(fixture.write(fixture.node("n1"), ZERO));

    assertThat(failure(fixture.write(fixture.node("n1"), ZERO)))
        .isInstanceOf(TimeoutException.class);
    assertThat(first.checkAlive()).isTrue();
  }

  @ParameterizedTest
  @EnumSource
  void beforeCloseActionCanStillWaitForAGrant(Recipe recipe) {
    Runnable unblock = recipe.block(fixture);
    LeaseProvider node = fixture.node("n1");
    List<CompletionStage<Void>> calls = new ArrayList<>();
    node.beforeClose(() -> {
      calls.add(recipe.start(fixture, node, FOREVER).thenCompose(HeldLease::release));
      unblock.run();
      return calls.getFirst();
    });

    node.close();

    granted(calls.getFirst());
    assertThat(fixture.stored()).isEmpty();
  }
}
