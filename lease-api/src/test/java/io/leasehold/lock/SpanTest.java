package io.leasehold.lock;

import static io.leasehold.lock.RecipeFixture.FOREVER;
import static io.leasehold.lock.RecipeFixture.failure;
import static io.leasehold.lock.RecipeFixture.granted;
import static java.time.Duration.ZERO;
import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.leasehold.InvalidLeaseArgumentException;
import io.leasehold.LeaseProvider;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

final class SpanTest {

  @AutoClose private final RecipeFixture fixture = new RecipeFixture();
  private final LeaseProvider n1 = fixture.node("n1");
  private final CompletableFuture<String> work = new CompletableFuture<>();
  private final List<HeldLease> started = new ArrayList<>();

  private CompletableFuture<String> use(CompletionStage<? extends HeldLease> acquisition) {
    return LeaseScope.use(
            acquisition,
            held -> {
              started.add(held);
              return work;
            })
        .toCompletableFuture();
  }

  @Test
  void resultFollowsTheWorkAndTheRelease() {
    var result = use(fixture.all(fixture.slowNode("n2"), FOREVER, "a"));
    fixture.time.advance(RecipeFixture.TTL.multipliedBy(3));
    assertThat(started).singleElement().matches(HeldLease::checkAlive);

    work.complete("done");
    assertThat(result).isNotDone();
    fixture.time.advance(RecipeFixture.STEP);

    assertThat(granted(result)).isEqualTo("done");
    assertThat(fixture.stored()).isEmpty();
  }

  @Test
  void cancellationAtAnyStepOfAnyRecipeKeepsTheLeaseExactlyAsLongAsTheWork() {
    LeaseProvider slow = fixture.slowNode("n2");
    List<Supplier<CompletionStage<? extends HeldLease>>> recipes =
        List.of(
            () -> fixture.all(slow, FOREVER, "a", "b"),
            () -> fixture.all(slow, FOREVER, "a").thenApply(derived -> derived),
            () -> fixture.permit(slow, 2, FOREVER),
            () -> fixture.read(slow, FOREVER),
            () -> fixture.write(slow, FOREVER));
    for (var recipe : recipes) {
      List<Boolean> outcomes = new ArrayList<>();
      for (int steps = 0; steps < 12; steps++) {
        CompletableFuture<String> running = new CompletableFuture<>();
        CompletableFuture<HeldLease> grant = new CompletableFuture<>();
        var result =
            LeaseScope.use(
                recipe.get(),
                held -> {
                  grant.complete(held);
                  return running;
                });
        fixture.time.advance(RecipeFixture.STEP.multipliedBy(steps));
        boolean hadStarted = grant.isDone();

        result.toCompletableFuture().cancel(true);
        fixture.time.advance(RecipeFixture.TTL.multipliedBy(2));

        assertThat(grant.isDone() && grant.join().checkAlive()).isEqualTo(hadStarted);
        assertThat(running.complete("done")).as("the work was not cancelled").isTrue();
        assertThat(fixture.stored()).isEmpty();
        outcomes.add(hadStarted);
      }
      assertThat(outcomes).contains(true, false);
    }
  }

  @Test
  void timeoutOfTheResultLeavesTheQueue() {
    granted(fixture.all(n1, ZERO, "a"));
    var result = use(fixture.all(n1, FOREVER, "a"));
    assertThat(fixture.stored().getFirst().waiters()).isOne();

    result.completeExceptionally(new TimeoutException());

    assertThat(fixture.stored().getFirst().waiters()).isZero();
  }

  @Test
  void failedAcquisitionStartsNoWork() {
    granted(fixture.all(n1, ZERO, "a"));

    assertThat(failure(use(fixture.all(n1, ZERO, "a")))).isInstanceOf(TimeoutException.class);
    assertThat(started).isEmpty();
  }

  @Test
  void acquisitionThatWasUsedBeforeStartsNoWork() {
    var acquisition = fixture.all(n1, ZERO, "a");
    work.complete("done");
    granted(use(acquisition));

    assertThat(failure(use(acquisition))).isInstanceOf(LockLostException.class);
    assertThat(started).hasSize(1);
  }

  @Test
  void workThatThrowsOrIsMissingReleases() {
    AssertionError thrown = new AssertionError();
    CompletionStage<String> throwing =
        LeaseScope.use(
            fixture.all(n1, ZERO, "a"),
            _ -> {
              throw thrown;
            });

    assertThat(failure(throwing)).isSameAs(thrown);
    assertThat(failure(LeaseScope.use(fixture.all(n1, ZERO, "b"), _ -> null)))
        .hasMessageContaining("the work's stage");
    assertThatThrownBy(() -> LeaseScope.use(fixture.all(n1, ZERO, "c"), null))
        .isInstanceOf(InvalidLeaseArgumentException.class);
    assertThat(fixture.stored()).isEmpty();
  }

  @Test
  void lossIsReportedAsByTryWithResources() {
    var failing = use(fixture.all(n1, ZERO, "a"));
    fixture.revoke("a");
    work.completeExceptionally(new IOException());
    var succeeding =
        LeaseScope.use(
            fixture.all(n1, ZERO, "b"),
            _ -> {
              fixture.revoke("b");
              return completedFuture("done");
            });

    assertThat(failure(failing)).isInstanceOf(IOException.class);
    assertThat(failure(failing).getSuppressed())
        .hasOnlyElementsOfType(LockLostException.class)
        .hasSize(1);
    assertThat(failure(succeeding)).isInstanceOf(LockLostException.class);
  }
}
