package io.leasehold.raft.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.leasehold.Lease;
import io.leasehold.LeaseLost;
import io.leasehold.LeaseProvider;
import io.leasehold.LeaseSettings;
import io.leasehold.raft.MemberConfig;
import io.leasehold.raft.RaftLeases;
import io.leasehold.raft.RemoteLeases;
import io.leasehold.raft.RemoteLeasesConfig;
import io.leasehold.store.FreeMembers;
import io.leasehold.testing.FreePorts;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Application code that overflows its stack, throws or blocks cannot silence a loss. */
final class FaultyApplicationIT {

  private static final Duration TTL = Duration.ofSeconds(4);
  private static final Duration HOUR = Duration.ofHours(1);

  @Test
  void providersSurviveCallsFromARunawayRecursion(@TempDir Path root) throws Exception {
    Scenario.runInChild(Recursion.class, root, "-Xss256k");
  }

  @Test
  void registryThatRejectsOneLeaseAffectsNoCallOrLoss(@TempDir Path root) throws Exception {
    Scenario.runInChild(ThrowingRegistry.class, root);
  }

  @Test
  void providerThatBlocksTheSharedTimerSilencesNoLoss(@TempDir Path root) throws Exception {
    Scenario.runInChild(BlockedTimer.class, root);
  }

  /** A single member with a client port. */
  abstract static class WithMember implements Scenario {
    @Override
    public void run(Path root) throws Exception {
      int port = FreePorts.next();
      MemberConfig config =
          MemberConfig.of("test", "n1", List.of(FreeMembers.named("n1")), root.resolve("n1"));
      try (RaftLeases member = RaftLeases.start(config.withClientPort(port))) {
        Nodes.awaitServing(member);
        run(member, RemoteLeasesConfig.of("test", "127.0.0.1:" + port));
      }
      Nodes.await("the deadline thread ends")
          .untilAsserted(() ->
              assertThat(Thread.getAllStackTraces().keySet())
                  .extracting(Thread::getName)
                  .doesNotContain("lease-deadlines"));
    }

    abstract void run(RaftLeases member, RemoteLeasesConfig client) throws Exception;
  }

  static final class Recursion extends WithMember {
    @Override
    void run(RaftLeases member, RemoteLeasesConfig config) throws Exception {
      try (RemoteLeases client = RemoteLeases.connect(config)) {
        for (LeaseProvider provider : List.of(member, client)) {
          CompletableFuture<LeaseLost> loss = hold(provider, "bystander", HOUR);
          Lease lease = provider.lease(LeaseSettings.of("recursive", "me", HOUR));
          for (int round = 0; round < 20; round++) { // passes through the compiler's tiers
            if (round % 10 == 0) {
              assertThatThrownBy(() -> descend(lease)).isInstanceOf(StackOverflowError.class);
            }
            assertThat(get(lease.acquire())).isTrue();
            assertThatThrownBy(() -> recurse(lease)).isInstanceOf(StackOverflowError.class);
            get(lease.release());
          }
          long token =
              provider
                  .lease(LeaseSettings.of("bystander", "me", HOUR))
                  .fencingToken()
                  .orElseThrow();
          get(member.inspector().revoke("bystander", token, "test"));
          assertThat(get(loss).reason()).isEqualTo(LeaseLost.Reason.REVOKED);
        }
        Nodes.await("the client serves").until(() -> get(client.health()).serves());
        Nodes.awaitServing(member);
      }
    }

    /** Calls with ever less room, before any overflow. */
    @SuppressWarnings("InfiniteRecursion") // the fault under test
    private static void descend(Lease lease) {
      var _ = lease.release();
      descend(lease);
    }

    @SuppressWarnings("InfiniteRecursion") // the fault under test
    private static void recurse(Lease lease) {
      try {
        recurse(lease);
      } finally {
        var _ = lease.release();
      }
    }
  }

  static final class ThrowingRegistry extends WithMember {
    @Override
    void run(RaftLeases member, RemoteLeasesConfig config) throws Exception {
      MeterRegistry registry = new SimpleMeterRegistry();
      registry
          .config()
          .onMeterAdded(meter -> {
            if ("rejected".equals(meter.getId().getTag("lease"))) {
              throw new IllegalStateException("injected");
            }
          });
      try (RemoteLeases client =
          RemoteLeases.builder(config).meters(registry).metersByLease().connect()) {
        CompletableFuture<LeaseLost> first = hold(client, "rejected", TTL);
        CompletableFuture<LeaseLost> second = hold(client, "accepted", TTL.plusSeconds(1));

        member.close();

        assertThat(List.of(get(first), get(second)))
            .allMatch(loss -> loss.reason() == LeaseLost.Reason.UNREACHABLE);
      }
    }
  }

  /**
   * With a direct executor, a stage that blocks after a timeout blocks the strand and the timer.
   */
  static final class BlockedTimer extends WithMember {
    @Override
    void run(RaftLeases member, RemoteLeasesConfig config) throws Exception {
      CompletableFuture<Boolean> unblocked = new CompletableFuture<>();
      RemoteLeases faulty =
          RemoteLeases.builder(config.withRequestTimeout(Duration.ofSeconds(3)))
              .callbackExecutor(Runnable::run)
              .connect();
      try (RemoteLeases other = RemoteLeases.connect(config)) {
        CompletableFuture<LeaseLost> foreign = hold(other, "foreign", TTL.multipliedBy(3));
        CompletableFuture<LeaseLost> own = hold(faulty, "own", TTL.multipliedBy(3));
        CompletableFuture<LeaseLost> lasting = hold(faulty, "lasting", HOUR);
        member.close();
        var _ =
            faulty
                .lease(LeaseSettings.of("unreachable", "me", TTL))
                .acquire()
                .whenComplete((_, _) -> unblocked.join());

        assertThat(get(own).reason()).isEqualTo(LeaseLost.Reason.UNREACHABLE);
        assertThat(get(foreign).reason()).isEqualTo(LeaseLost.Reason.UNREACHABLE);
        assertThat(faulty.health()).succeedsWithin(Duration.ofSeconds(20));
        assertThat(other.health()).succeedsWithin(Duration.ofSeconds(20));
        faulty.close();
        assertThat(get(lasting).reason()).isEqualTo(LeaseLost.Reason.CLOSED);
      } finally {
        unblocked.complete(true);
      }
    }
  }

  private static CompletableFuture<LeaseLost> hold(
      LeaseProvider provider, String name, Duration ttl) throws Exception {
    Lease lease = provider.lease(LeaseSettings.of(name, "me", ttl));
    CompletableFuture<LeaseLost> loss = new CompletableFuture<>();
    lease.releaseOnClose();
    lease.onLost(loss::complete);
    assertThat(get(lease.acquire())).isTrue();
    return loss;
  }

  private static <T> T get(CompletionStage<T> stage) throws Exception {
    return stage.toCompletableFuture().get(20, TimeUnit.SECONDS);
  }
}
