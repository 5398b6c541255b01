package io.leasehold.raft;

import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.leasehold.LeaseProvider;
import io.leasehold.LeaseSettings;
import io.leasehold.singleton.Singleton;
import io.leasehold.singleton.SingletonContext;
import io.leasehold.store.FreeMembers;
import io.leasehold.testing.FreePorts;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Two closes of one provider, as by our shutdown hook and the application's. */
final class ConcurrentCloseIT {

  @TempDir private Path directory;

  private MemberConfig config() {
    return MemberConfig.of("shop", "n1", FreeMembers.three().subList(0, 1), directory);
  }

  private static CompletableFuture<Void> closeOnNewThread(LeaseProvider leases) {
    return CompletableFuture.runAsync(leases::close, task -> new Thread(task).start());
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void bothWaitForTheTask(boolean remote) {
    int port = FreePorts.next();
    CompletableFuture<SingletonContext> started = new CompletableFuture<>();
    CompletableFuture<Void> step = new CompletableFuture<>();
    try (RaftLeases member = RaftLeases.start(config().withClientPort(port));
        LeaseProvider leases =
            remote
                ? RemoteLeases.connect(RemoteLeasesConfig.of("shop", "127.0.0.1:" + port))
                : member) {
      Singleton.builder(leases, LeaseSettings.of("poller", "a", ofMinutes(5)))
          .startAsync(context -> {
            started.complete(context);
            return step;
          });
      assertThat(started).succeedsWithin(ofMinutes(1));
      var first = closeOnNewThread(leases);
      await().atMost(ofMinutes(1)).until(started.join()::isCancelled);

      var second = closeOnNewThread(leases);
      try {
        await().during(ofSeconds(1)).until(() -> !first.isDone() && !second.isDone());
      } finally {
        step.complete(null);
      }

      assertThat(CompletableFuture.allOf(first, second)).succeedsWithin(ofMinutes(1));
    }
  }

  @Test
  void closeFromTheStoppingTaskDoesNotWaitForItself() {
    RaftLeases leases = RaftLeases.start(config());
    CompletableFuture<Void> started = new CompletableFuture<>();
    Singleton.builder(leases, LeaseSettings.of("poller", "a", ofMinutes(30)))
        .start(context -> {
          started.complete(null);
          context.sleep(ofMinutes(30));
          leases.close();
        });
    assertThat(started).succeedsWithin(ofMinutes(1));

    assertThat(closeOnNewThread(leases)).succeedsWithin(ofMinutes(1));
  }

  @Test
  void closeFromAStopActionDoesNotWaitForItself() {
    RaftLeases leases = RaftLeases.start(config());
    var _ = leases.lease(LeaseSettings.of("long", "a", ofMinutes(30)));
    var _ =
        leases.beforeClose(() -> {
          leases.close();
          return CompletableFuture.completedStage(null);
        });

    assertThat(closeOnNewThread(leases)).succeedsWithin(ofMinutes(1));
  }
}
