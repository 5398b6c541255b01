package io.leasehold.raft;

import static io.leasehold.raft.ServingCluster.LIMIT;
import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.Lease;
import io.leasehold.LeaseProvider;
import io.leasehold.LeaseSettings;
import io.leasehold.store.FreeMembers;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Blocked application code, on the threads of a real member and its remote clients. */
final class BlockingCallbacksIT {

  /** More tasks than a callback pool runs at once before it has to grow. */
  private static final int MANY = 300;

  private static final Executor BLOCKED = _ -> {};

  @AutoClose private static RaftLeases member;
  private static RemoteLeasesConfig remote;

  private final CompletableFuture<Void> testEnded = new CompletableFuture<>();

  @BeforeAll
  static void start(@TempDir Path directory) {
    int port = FreeMembers.named("clients").port();
    MemberConfig config =
        MemberConfig.of("shop", "n1", List.of(FreeMembers.named("n1")), directory)
            .withRequestTimeout(LIMIT);
    member = RaftLeases.start(config.withEphemeralPort().withClientPort(port));
    remote = RemoteLeasesConfig.of("shop", "127.0.0.1:" + port).withRequestTimeout(LIMIT);
  }

  @AfterEach
  void unblock() {
    testEnded.complete(null);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void observersThatWaitForReadsAllFinish(boolean derivedStage) throws Exception {
    CountDownLatch started = new CountDownLatch(MANY);
    CountDownLatch finished = new CountDownLatch(MANY);
    CompletableFuture<Void> allStarted = new CompletableFuture<>();
    for (int i = 0; i < MANY; i++) {
      member
          .inspector()
          .watch(
              "watched",
              _ -> {
                started.countDown();
                allStarted.join();
                CompletionStage<?> read = member.inspector().find("watched");
                (derivedStage ? read.thenApply(_ -> true) : read).toCompletableFuture().join();
                finished.countDown();
              });
    }
    awaitZero(started);

    allStarted.complete(null);

    awaitZero(finished);
  }

  @Test
  void lossIsReportedWhileObserversAndOtherLossHandlersBlock() throws Exception {
    try (RemoteLeases client = RemoteLeases.connect(remote)) {
      CountDownLatch blocked = new CountDownLatch(2 * MANY);
      Runnable block =
          () -> {
            blocked.countDown();
            testEnded.join();
          };
      Lease first = held(client, "first");
      Lease second = held(client, "second");
      CompletableFuture<Object> lost = new CompletableFuture<>();
      second.onLost(lost::complete);
      for (int i = 0; i < MANY; i++) {
        client.inspector().watch("unused", _ -> block.run());
        first.onLost(_ -> block.run());
      }
      revoke(first);
      awaitZero(blocked);

      revoke(second);

      assertThat(lost).succeedsWithin(LIMIT);
      unblock();
    }
  }

  @Test
  void blockedApplicationExecutorDelaysNeitherReadsNorLosses() throws Exception {
    CompletableFuture<Object> revoked = new CompletableFuture<>();
    CompletableFuture<Object> closed = new CompletableFuture<>();
    try (RemoteLeases client = RemoteLeases.builder(remote).callbackExecutor(BLOCKED).connect()) {
      Lease lease = held(client, "revoked");
      lease.onLost(revoked::complete);
      Lease expiring = held(client, "expiring");
      expiring.onLost(closed::complete);

      assertThat(get(client.inspector().find("revoked"))).isPresent();
      assertThat(get(client.health()).serves()).isTrue();
      revoke(lease);

      assertThat(revoked).succeedsWithin(LIMIT);
    }
    assertThat(closed).succeedsWithin(LIMIT);
  }

  private static Lease held(LeaseProvider provider, String name) throws Exception {
    Lease lease = provider.lease(LeaseSettings.of(name, "a", Duration.ofMinutes(5)));
    assertThat(get(lease.acquire())).isTrue();
    return lease;
  }

  private static void revoke(Lease lease) throws Exception {
    long token = lease.fencingToken().orElseThrow();
    assertThat(get(member.inspector().revoke(lease.settings().name(), token, "test"))).isTrue();
  }

  private static <T> T get(CompletionStage<T> stage) throws Exception {
    return stage.toCompletableFuture().get(LIMIT.toSeconds(), TimeUnit.SECONDS);
  }

  private static void awaitZero(CountDownLatch latch) throws InterruptedException {
    assertThat(latch.await(LIMIT.toSeconds(), TimeUnit.SECONDS)).as("%s", latch).isTrue();
  }
}
