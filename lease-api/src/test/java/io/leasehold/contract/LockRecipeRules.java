package io.leasehold.contract;

import static io.leasehold.contract.Scene.N1;
import static io.leasehold.contract.Scene.N2;
import static io.leasehold.contract.Scene.N3;
import static java.time.Duration.ZERO;
import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.LeaseUnavailableException;
import io.leasehold.contract.ContractCluster.Capability;
import io.leasehold.lock.HeldLease;
import io.leasehold.lock.LeaseScope;
import io.leasehold.lock.LeaseSemaphore;
import io.leasehold.lock.Permit;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** Rules for semaphores, read-write leases and scopes of several names. */
public interface LockRecipeRules {

  Scene scene();

  @Test
  @DisplayName("R110 A semaphore has at most one holder per permit")
  default void semaphoreLimitsItsHolders() {
    Scene scene = scene();
    LockRecipes recipes = new LockRecipes(scene);
    List<CompletableFuture<Permit>> calls = new ArrayList<>();
    for (String node : List.of(N1, N2, N3)) {
      LeaseSemaphore shared = recipes.semaphore(node, 3);
      calls.add(shared.acquireAsync(ZERO).toCompletableFuture());
      calls.add(shared.acquireAsync(ZERO).toCompletableFuture());
    }

    scene.until("all calls end", () -> calls.stream().allMatch(CompletableFuture::isDone));

    assertThat(calls.stream().filter(call -> !call.isCompletedExceptionally()))
        .allMatch(call -> call.join().checkAlive())
        .extracting(call -> call.join().slot())
        .containsExactlyInAnyOrder(0, 1, 2);
    recipes.assertWaiting(recipes.permit(N1, 3), recipes.permit(N2, 3), recipes.permit(N3, 3));
    recipes.endWaits();
  }

  @Test
  @DisplayName("R111 Permits are granted in FIFO order")
  default void permitsAreGrantedInOrder() {
    Scene scene = scene();
    LockRecipes recipes = new LockRecipes(scene);
    Permit held = scene.await("the permit", recipes.permit(N1, 1));
    var first = recipes.permit(N2, 1);
    recipes.awaitTickets("/permits#", 1);
    var second = recipes.permit(N3, 1);
    recipes.awaitTickets("/permits#", 2);
    // This caller's limit of two permits leaves one free, but it must still queue.
    var third = recipes.permit(N1, 2);
    recipes.awaitTickets("/permits#", 3);

    recipes.release(held);
    Permit firstPermit = scene.await("the first waiter", first);
    recipes.awaitTickets("/permits#", 2);
    recipes.assertWaiting(second, third);
    recipes.release(firstPermit);

    assertThat(scene.await("the second waiter", second).fencingToken())
        .isGreaterThan(firstPermit.fencingToken());
    assertThat(scene.await("the third waiter", third).slot()).isOne();
  }

  @Test
  @DisplayName("R112 Readers share access, and a writer excludes all others")
  default void writerIsAlone() {
    Scene scene = scene();
    LockRecipes recipes = new LockRecipes(scene);
    LeaseScope one = scene.await("a reader", recipes.read(N1));
    LeaseScope other = scene.await("another reader", recipes.read(N2));
    var writer = recipes.write(N1);

    recipes.release(one);
    recipes.assertWaiting(writer);
    recipes.release(other);

    assertThat(scene.await("the writer", writer).fencingToken())
        .isGreaterThan(other.fencingToken());
    recipes.assertTimesOut(recipes.readWrite(N1).acquireReadAsync(ZERO));
    recipes.assertTimesOut(recipes.readWrite(N1).acquireWriteAsync(ZERO));
  }

  @Test
  @DisplayName("R113 Readers and writers are served in FIFO order")
  default void readersAndWritersAreServedInOrder() {
    Scene scene = scene();
    LockRecipes recipes = new LockRecipes(scene);
    LeaseScope firstReader = scene.await("the first reader", recipes.read(N1));
    var firstWriter = recipes.write(N2);
    recipes.awaitWaiters("/readers/", 1);
    var secondReader = recipes.read(N3);
    scene.until("the second reader has its lease", () -> recipes.stored("/readers/").size() == 2);
    recipes.assertWaiting(secondReader);
    var secondWriter = recipes.write(N1);
    recipes.awaitWaiters("/writer", 1);
    var thirdReader = recipes.read(N2);
    recipes.awaitTickets("/writer#", 2);

    recipes.release(firstReader);
    LeaseScope writing = scene.await("the first writer", firstWriter);
    recipes.assertWaiting(secondReader, secondWriter);
    recipes.release(writing);
    LeaseScope reading = scene.await("the second reader", secondReader);
    recipes.assertWaiting(secondWriter, thirdReader);
    recipes.release(reading);

    recipes.release(scene.await("the second writer", secondWriter));
    assertThat(scene.await("the third reader", thirdReader).checkAlive()).isTrue();
  }

  @Test
  @DisplayName("R114 acquireAll grants all names or none, without deadlock")
  @SuppressWarnings("ReferenceEquality") // Identity is intended.
  default void acquireAllGrantsAllOrNone() {
    Scene scene = scene();
    LockRecipes recipes = new LockRecipes(scene);
    LeaseScope b = scene.await("the second name", recipes.all(N3, ZERO, "b"));
    recipes.assertTimesOut(recipes.all(N1, ZERO, "a", "b"));
    LeaseScope a = scene.await("the first name is free", recipes.all(N3, ZERO, "a"));

    var forward = recipes.all(N1, LockRecipes.WAIT, "a", "b");
    var backward = recipes.all(N2, LockRecipes.WAIT, "b", "a");
    recipes.assertWaiting(forward, backward);
    recipes.release(a);
    recipes.release(b);

    scene.until("one caller has both names", () -> forward.isDone() || backward.isDone());
    var winner = forward.isDone() ? forward : backward;
    var loser = winner == forward ? backward : forward;
    recipes.assertWaiting(loser);
    recipes.release(winner.join());
    recipes.release(scene.await("the other caller", loser));
  }

  @Test
  @DisplayName("R115 A crashed holder's permit and read access expire")
  default void crashedHoldersGrantsExpire() {
    Scene scene = scene();
    scene.require(Capability.CRASH);
    LockRecipes recipes = new LockRecipes(scene);
    Permit permit = scene.await("the permit", recipes.permit(N1, 1));
    LeaseScope reader = scene.await("the reader", recipes.read(N1));
    LeaseScope living = scene.await("another reader", recipes.read(N2));

    scene.cluster().crash(N1);
    var nextPermit = recipes.retried(() -> recipes.permit(N3, 1));

    assertThat(nextPermit.checkAlive()).isTrue();
    assertThat(permit.checkAlive()).isFalse();
    // Ignore the result: a leader change may already have ended this reader's lease.
    var _ = living.release();
    assertThat(recipes.retried(() -> recipes.write(N3)).checkAlive()).isTrue();
    assertThat(reader.checkAlive()).isFalse();
  }

  @Test
  @DisplayName("R116 A writer or scope that loses a lease while waiting is not granted")
  default void lossWhileWaitingFailsTheAcquire() {
    Scene scene = scene();
    LockRecipes recipes = new LockRecipes(scene);
    LeaseScope reader = scene.await("the reader", recipes.read(N1));
    LeaseScope b = scene.await("the second name", recipes.all(N1, ZERO, "b"));
    var writer = recipes.write(N2);
    var scope = recipes.all(N2, LockRecipes.WAIT, "a", "b");
    recipes.awaitWaiters("/readers/", 1);
    recipes.awaitWaiters("/b", 1);

    recipes.revoke("/writer");
    recipes.revoke("/a");
    recipes.release(reader);
    recipes.release(b);

    assertThat(scene.awaitFailure("the writer", writer))
        .isInstanceOf(LeaseUnavailableException.class);
    assertThat(scene.awaitFailure("the scope", scope))
        .isInstanceOf(LeaseUnavailableException.class);
    scene.until("nothing is held", () -> recipes.stored("/").isEmpty());
  }

  @Test
  @DisplayName("R117 A timeout or cancellation releases everything that the acquire took")
  default void withdrawalReleasesEverything() {
    Scene scene = scene();
    LockRecipes recipes = new LockRecipes(scene);
    List<HeldLease> held =
        List.of(
            scene.await("the permit", recipes.permit(N1, 1)),
            scene.await("the reader", recipes.read(N1)),
            scene.await("the second name", recipes.all(N1, ZERO, "b")));

    for (boolean cancel : List.of(true, false)) {
      List<CompletableFuture<?>> calls =
          List.of(
              recipes.permit(N2, 1),
              recipes.write(N2),
              recipes.all(N2, LockRecipes.WAIT, "a", "b"));
      recipes.awaitWaiters("/", 2);
      recipes.awaitTickets("/permits#", 1);
      if (cancel) {
        calls.forEach(call -> call.cancel(false));
      } else {
        recipes.endWaits();
        calls.forEach(recipes::assertTimesOut);
      }

      recipes.awaitWaiters("/", 0);
      scene.until("only the holders remain", () -> recipes.stored("/").size() == held.size());
    }
    assertThat(held).allMatch(HeldLease::checkAlive);
  }
}
