package io.leasehold.raft;

import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.leasehold.LeaseProvider;
import io.leasehold.LeaseSettings;
import io.leasehold.singleton.Singleton;
import io.leasehold.store.ChildJvm;
import io.leasehold.testing.FreePorts;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Each way to stop a job waits for a run that outlasts the TTL and all of the provider's timeouts.
 */
final class ShutdownGraceIT {

  @ParameterizedTest
  @ValueSource(strings = {"job", "provider", "hook", "hook during a close"})
  void runFinishesBeforeTheJvmExits(String way, @TempDir Path directory) throws Exception {
    new ChildJvm(directory).run(Instance.class, way, directory.toString(), "" + FreePorts.next());

    assertThat(directory.resolve("alive")).hasContent("true");
  }

  static final class Instance {
    public static void main(String[] args) throws InterruptedException {
      LeaseProvider leases =
          Leasehold.builder(
                  Map.of(
                      "leasehold.id",
                      "a",
                      "leasehold.cluster",
                      "shop",
                      "leasehold.members",
                      "a=127.0.0.1:" + args[2],
                      "leasehold.dir",
                      args[1] + "/data",
                      "leasehold.request-timeout",
                      "3s",
                      "leasehold.close-timeout",
                      "500ms"))
              .closeOnJvmShutdown()
              .start();
      CountDownLatch started = new CountDownLatch(1);
      Singleton job =
          Singleton.builder(leases, LeaseSettings.of("report", "a", ofSeconds(5)))
              .every(ofSeconds(1))
              .shutdownGrace(ofMinutes(1))
              .start(context -> {
                started.countDown();
                await().during(ofSeconds(9)).atMost(ofMinutes(1)).until(context::checkAlive);
                Files.writeString(Path.of(args[1], "alive"), "" + context.checkAlive());
              });
      started.await();
      switch (args[0]) {
        case "job" -> job.close();
        case "provider" -> leases.close();
        case "hook" -> System.exit(0);
        default -> {
          Thread closing = new Thread(leases::close);
          closing.start();
          await().until(() -> closing.getState() == Thread.State.TIMED_WAITING);
          System.exit(0);
        }
      }
      Runtime.getRuntime().halt(0);
    }
  }
}
