package io.leasehold.store.member.ratis;

import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.store.protocol.ProposeException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

final class ProposalThreadTest {

  private static final Duration LIMIT = Duration.ofSeconds(30);

  private final AtomicLong nanos = new AtomicLong();
  private final List<Throwable> errors = new CopyOnWriteArrayList<>();
  private final List<Integer> made = new CopyOnWriteArrayList<>();
  private final CompletableFuture<Void> unblocked = new CompletableFuture<>();
  private final ProposalThread proposals = new ProposalThread("test", nanos::get, errors::add);

  @BeforeEach
  void start() {
    proposals.start();
  }

  @AfterEach
  void close() {
    unblocked.complete(null);
    proposals.close();
  }

  @Test
  void keepsTheOrderAndRejectsCallsBeyondTheLimit() {
    block();
    var queued = IntStream.range(0, ProposalThread.QUEUED_MAX).mapToObj(this::submit).toList();
    assertNotApplied(submit(-1));

    unblocked.complete(null);

    assertThat(queued.getLast()).succeedsWithin(LIMIT);
    assertThat(made).hasSameSizeAs(queued).isSorted();
  }

  @Test
  void callsBehindABlockedOneAreRejectedAndNeverMade() {
    block();
    var queued = submit(1);
    nanos.set(ProposalThread.BLOCKED_AFTER.toNanos() - 1);
    proposals.tick();
    assertThat(queued).isNotDone();

    nanos.incrementAndGet();
    assertNotApplied(submit(2));
    proposals.tick();
    assertNotApplied(queued);

    unblocked.complete(null);
    Awaitility.await().atMost(LIMIT).until(() -> !proposals.isBlocked());
    assertThat(submit(3)).succeedsWithin(LIMIT);
    assertThat(made).containsExactly(3);
  }

  @Test
  void survivesAnErrorAndAnInterrupt() {
    Error error = new StackOverflowError();
    var failed =
        proposals.submit(() -> {
          Thread.currentThread().interrupt();
          throw error;
        });

    assertThat(proposals.submit(() -> CompletableFuture.completedFuture(Thread.interrupted())))
        .succeedsWithin(LIMIT)
        .isEqualTo(false);
    assertThat(failed).isCompletedExceptionally();
    assertThat(errors).containsExactly(error);
  }

  @Test
  void closeReturnsDuringABlockedCallAndTheThreadEndsAfterIt() {
    Thread thread = block();
    var queued = submit(1);

    assertThat(CompletableFuture.runAsync(proposals::close)).succeedsWithin(LIMIT);

    assertNotApplied(queued);
    assertNotApplied(submit(2));
    unblocked.complete(null);
    Awaitility.await().atMost(LIMIT).until(() -> !thread.isAlive());
    assertThat(made).isEmpty();
  }

  private Thread block() {
    CompletableFuture<Thread> thread = new CompletableFuture<>();
    var _ =
        proposals.submit(() -> {
          thread.complete(Thread.currentThread());
          unblocked.get(1, TimeUnit.MINUTES);
          return unblocked;
        });
    return thread.join();
  }

  private CompletableFuture<Boolean> submit(int number) {
    return proposals.submit(() -> CompletableFuture.completedFuture(made.add(number)));
  }

  private static void assertNotApplied(CompletableFuture<?> call) {
    assertThat(call)
        .failsWithin(Duration.ZERO)
        .withThrowableThat()
        .havingCause()
        .matches(cause -> cause instanceof ProposeException e && e.certainlyNotApplied());
  }
}
