package io.leasehold.raft.runtime;

import static io.leasehold.internal.concurrent.LogQueue.LINES_MAX;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.leasehold.Checkpoint;
import io.leasehold.Lease;
import io.leasehold.LeaseLost;
import io.leasehold.LeaseProvider;
import io.leasehold.LeaseSettings;
import io.leasehold.LeaseUnavailableException;
import io.leasehold.internal.concurrent.ShutdownSafeLogger;
import io.leasehold.internal.job.JobRequest;
import io.leasehold.raft.MemberConfig;
import io.leasehold.raft.RaftLeases;
import io.leasehold.raft.RemoteLeases;
import io.leasehold.raft.RemoteLeasesConfig;
import io.leasehold.singleton.Singleton;
import io.leasehold.store.FreeMembers;
import io.leasehold.store.Member;
import io.leasehold.store.logging.QueuedLogger;
import io.leasehold.testing.FreePorts;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Members, clients and recipes keep working while an appender blocks. */
final class BlockedLogIT {

  private static final Duration TTL = Duration.ofSeconds(10);

  @TempDir private Path root;

  @Test
  void leaderThatCannotLogAnExpiryCostsNobodyALease() throws Exception {
    Scenario.runInChild(Expiry.class, root);
  }

  @Test
  void lossHandlersRunAndProvidersCloseWhileTheLogIsBlocked() throws Exception {
    Scenario.runInChild(Losses.class, root);
  }

  @Test
  void fullQueueDropsOtherLinesButRejectsRequestsThatItCouldNotAudit() throws Exception {
    Scenario.runInChild(FullQueue.class, root);
  }

  static final class Expiry implements Scenario {

    @Override
    public void run(Path root) throws Exception {
      List<RaftLeases> nodes = Nodes.cluster(root, "n1", "n2", "n3");
      Nodes.makeLeader(nodes.get(0));
      List<Lease> held = new ArrayList<>();
      for (RaftLeases node : nodes) {
        held.add(acquire(node, "held by " + node.status().node()));
      }
      String expiry = "node n1: lease 'timed'";
      BlockedLog log = BlockedLog.at(expiry);

      var timed = nodes.get(1).timedLease("timed", "job").orElseThrow();
      assertThat(join(timed.acquire(Duration.ofSeconds(1)))).isTrue();
      log.awaitBlocked();

      Nodes.await("all leases outlive their TTL")
          .during(TTL)
          .untilAsserted(() -> assertThat(held).allMatch(Lease::checkAlive));
      for (RaftLeases node : nodes) {
        acquire(node, "later on " + node.status().node());
      }
      log.unblock();
      Nodes.await("the line is written").until(() -> !log.linesWith(expiry).isEmpty());
      Nodes.close(nodes);
    }
  }

  static final class Losses implements Scenario {

    @Override
    public void run(Path root) throws Exception {
      int port = FreePorts.next();
      RaftLeases member = startMember(root, port, new SimpleMeterRegistry());
      RemoteLeases client = connect(port);
      List<Lease> leases = List.of(acquire(member, "embedded"), acquire(client, "remote"));
      List<LeaseLost> losses = new CopyOnWriteArrayList<>();
      leases.forEach(lease -> lease.onLost(losses::add));
      BlockedLog lossLines = BlockedLog.at("Lost lease");

      revoke(member, "remote");
      lossLines.awaitBlocked();
      Nodes.await("the client's handler runs").until(() -> losses.size() == 1);
      revoke(member, "embedded");
      Nodes.await("the member's handler runs").until(() -> losses.size() == 2);

      BlockedLog recipeLines = BlockedLog.at("Singleton");
      CompletableFuture<Void> running = new CompletableFuture<>();
      Singleton singleton =
          Singleton.builder(client, LeaseSettings.of("poller", "client", TTL))
              .start(_ -> {
                running.complete(null);
                new CountDownLatch(1).await();
              });
      join(running);

      singleton.close();
      client.close();
      member.close();
      assertThat(lossLines.linesWith("Lost lease")).isEmpty();
      lossLines.unblock();
      recipeLines.unblock();

      Nodes.await("the writer ends")
          .untilAsserted(() ->
              assertThat(Thread.getAllStackTraces().keySet())
                  .noneMatch(thread -> thread.getName().startsWith("leasehold-log")));
      assertThat(lossLines.linesWith("Lost lease"))
          .satisfiesExactly(
              first -> assertThat(first).contains("'remote'"),
              second -> assertThat(second).contains("'embedded'").endsWith(" ms late)"));
    }

    private static void revoke(RaftLeases member, String name) throws Exception {
      long token = join(member.inspector().find(name)).orElseThrow().fencingToken();
      assertThat(join(member.inspector().revoke(name, token, "test"))).isTrue();
    }
  }

  static final class FullQueue implements Scenario {

    private static final QueuedLogger LOG = QueuedLogger.of(FullQueue.class);

    @Override
    public void run(Path root) throws Exception {
      int port = FreePorts.next();
      MeterRegistry meters = new SimpleMeterRegistry();
      RaftLeases member = startMember(root, port, meters);
      RemoteLeases client = connect(port);
      Lease held = acquire(client, "held");
      BlockedLog log = BlockedLog.at("blocker");
      LOG.info("blocker");
      log.awaitBlocked();

      logArgumentsThatChange();
      for (int i = 0; i < LINES_MAX; i++) {
        LOG.info("filler");
      }
      // Nobody has this token, so each revocation is audited and has no effect.
      assertThat(join(client.inspector().revoke("held", Long.MAX_VALUE, "audited"))).isFalse();
      for (int i = 1; i < LINES_MAX; i++) {
        QueuedLogger.audit().info("audited");
      }

      long token = held.fencingToken().orElseThrow();
      for (LeaseProvider provider : List.of(member, client)) {
        assertThatThrownBy(() -> join(provider.inspector().revoke("held", token, "rejected")))
            .cause()
            .isInstanceOf(LeaseUnavailableException.class)
            .hasMessageContaining("audit log");
        Lease requests = acquire(provider, provider.getClass().getSimpleName() + "/request");
        Checkpoint slot = requests.checkpoint(requests.fencingToken().orElseThrow());
        assertThatThrownBy(() -> slot.save(new JobRequest.Remove(false).text()))
            .hasMessageContaining("audit log");
        slot.save("not a request");
      }
      assertThatThrownBy(() -> join(member.admin().snapshot(member.status().node())))
          .hasMessageContaining("audit log");
      acquire(client, "another");
      Nodes.await("health names the log")
          .until(() -> join(member.health()).reasons().toString().contains("the log is blocked"));
      assertThat(held.checkAlive()).isTrue();
      // The blocker and the two other lines have taken the places of three fillers.
      assertThat(meters.get("leasehold.log.dropped").functionCounter().count())
          .isGreaterThanOrEqualTo(3);

      log.unblock();
      Nodes.await("no audit line is missing")
          .until(() -> log.linesWith("audited").size() == LINES_MAX);
      assertThat(log.linesWith("Log lines dropped: ")).isNotEmpty();
      assertThat(log.linesWith("argument")).hasSize(2).allMatch(line -> line.contains("before"));
      assertThat(log.linesWith("rejected'")).isEmpty();
      assertThat(join(client.inspector().revoke("held", token, "accepted"))).isTrue();
      client.close();
      member.close();
      assertThat(log.linesWith("accepted")).isNotEmpty();
    }

    /** Also shows that a disabled level formats nothing. */
    private static void logArgumentsThatChange() {
      List<String> formatted = new ArrayList<>();
      StringBuilder state = new StringBuilder("before");
      Object argument =
          new Object() {
            @Override
            public String toString() {
              formatted.add(state.toString());
              return state.toString();
            }
          };
      System.Logger platform = ShutdownSafeLogger.of(FullQueue.class);

      LOG.debug("argument {}", argument);
      platform.log(System.Logger.Level.DEBUG, "argument {0}", argument);
      assertThat(formatted).isEmpty();
      LOG.info("argument {}", argument);
      platform.log(System.Logger.Level.INFO, "argument {0}", argument);
      state.replace(0, state.length(), "after");
    }
  }

  private static RaftLeases startMember(Path root, int clientPort, MeterRegistry meters) {
    List<Member> members = List.of(FreeMembers.named("n1"));
    MemberConfig config =
        MemberConfig.of("test", "n1", members, root.resolve("n1"))
            .withClientPort(clientPort)
            .withClientRevokers(Set.of("*"));
    RaftLeases member = RaftLeases.builder(config).meters(meters).start();
    Nodes.awaitServing(member);
    return member;
  }

  private static RemoteLeases connect(int port) {
    RemoteLeases client = RemoteLeases.connect(RemoteLeasesConfig.of("test", "127.0.0.1:" + port));
    Nodes.await("the client is connected").until(() -> join(client.health()).serves());
    return client;
  }

  private static Lease acquire(LeaseProvider provider, String name) throws Exception {
    Lease lease = provider.lease(LeaseSettings.of(name, "owner", TTL));
    assertThat(join(lease.acquire())).isTrue();
    return lease;
  }

  private static <T> T join(CompletionStage<T> result) throws Exception {
    return result.toCompletableFuture().get(40, TimeUnit.SECONDS);
  }
}
