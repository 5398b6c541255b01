package io.leasehold.raft;

import static java.util.concurrent.TimeUnit.MINUTES;
import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.Lease;
import io.leasehold.LeaseProvider;
import io.leasehold.LeaseSettings;
import io.leasehold.testing.CallbackContexts;
import io.leasehold.testing.CallerContext;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The context of application code on the threads of members and remote clients. */
final class UserCodeContextIT {

  private static final CallerContext MEMBERS = CallerContext.of("members");

  @AutoClose private static ServingCluster cluster;

  private final CallerContext application = CallerContext.of("application");
  private final CallerContext request = CallerContext.of("request");

  @BeforeAll
  static void start(@TempDir Path directory) throws Exception {
    cluster = MEMBERS.call(() -> new ServingCluster(directory, config -> config));
  }

  @Test
  void membersCallbacksHaveItsBuildersContext() throws Exception {
    RaftLeases member = cluster.member(cluster.leader());

    assertThat(CallbackContexts.of(member)).containsOnly(MEMBERS.loaderOnly());
    assertThat(contextOfLoss(member, "member")).isEqualTo(MEMBERS.loaderOnly());
  }

  @Test
  void clientsOfTwoApplicationsKeepTheirOwnContexts() throws Exception {
    CallerContext other = CallerContext.of("other");
    try (RemoteLeases first = application.call(client()::connect);
        RemoteLeases second = other.call(client()::connect)) {
      assertThat(CallbackContexts.of(first)).containsOnly(application.loaderOnly());
      assertThat(CallbackContexts.of(second)).containsOnly(other.loaderOnly());
      assertThat(contextOfLoss(first, "first")).isEqualTo(application.loaderOnly());
      assertThat(contextOfLoss(second, "second")).isEqualTo(other.loaderOnly());
    }
  }

  @Test
  void threadsOfTheUsersExecutorKeepTheirContext() throws Exception {
    CallerContext own = CallerContext.of("executor");
    ExecutorService executor =
        Executors.newCachedThreadPool(task ->
            new Thread(() -> {
              own.enter();
              task.run();
            }));
    try (RemoteLeases leases = application.call(client().callbackExecutor(executor)::connect)) {
      assertThat(CallbackContexts.of(leases)).containsOnly(own);
    } finally {
      executor.shutdown();
    }
  }

  private static RemoteLeases.Builder client() {
    return RemoteLeases.builder(
        RemoteLeasesConfig.of(ServingCluster.NAME, cluster.seed(cluster.leader()))
            .withRequestTimeout(ServingCluster.LIMIT));
  }

  private CallerContext contextOfLoss(LeaseProvider provider, String name) throws Exception {
    return request.call(() -> {
      CompletableFuture<CallerContext> seen = new CompletableFuture<>();
      Lease lease = provider.lease(LeaseSettings.of(name, "a", Duration.ofMinutes(1)));
      var unusedHandler = lease.onLost(_ -> seen.complete(CallerContext.current()));
      lease.acquire(ServingCluster.LIMIT).toCompletableFuture().join();
      var _ =
          cluster
              .member(cluster.leader())
              .inspector()
              .revoke(name, lease.fencingToken().orElseThrow(), "test");
      return seen.get(1, MINUTES);
    });
  }
}
