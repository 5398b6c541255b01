package io.leasehold.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.leasehold.Lease;
import io.leasehold.LeaseSettings;
import io.leasehold.store.ChildJvm;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/**
 * Imitates a sleep as a process on macOS sees it: the wall clock jumps, the monotonic clock does
 * not, and there is no uptime or boot time clock. Needs root and libfaketime.
 */
@EnabledOnOs(value = OS.LINUX, disabledReason = "needs mount namespaces and LD_PRELOAD")
final class SleepIT {

  private static final Path FAKETIME =
      Path.of("/usr/lib/x86_64-linux-gnu/faketime/libfaketimeMT.so.1");
  private static final String OFFSET = "offset";

  /** Without them, the boot time clock cannot be linked. */
  private static final String NO_FOREIGN_FUNCTIONS = "-Djdk.internal.foreign.CABI=UNSUPPORTED";

  @TempDir Path directory;

  private ChildJvm jvm;

  @BeforeEach
  void fakeTheWallClock() throws IOException {
    assumeTrue(Files.exists(FAKETIME), "libfaketime is not installed");
    jvm =
        new ChildJvm(directory)
            .options(NO_FOREIGN_FUNCTIONS)
            .environment("LD_PRELOAD", FAKETIME.toString())
            .environment(
                "FAKETIME_TIMESTAMP_FILE",
                Files.writeString(directory.resolve(OFFSET), "+0").toString())
            .environment("FAKETIME_CACHE_DURATION", "1")
            .environment("FAKETIME_DONT_FAKE_MONOTONIC", "1")
            .environment("FAKETIME_FORCE_MONOTONIC_FIX", "0");
  }

  @Test
  void sleepEndsTheGrantsWhereNoClockIncludesIt() throws Exception {
    assumeTrue(System.getProperty("user.name").equals("root"), "hiding the uptime needs root");

    String output = jvm.withoutUptime().run(Sleeper.class);

    assertThat(output).contains("alive: false", "lost: The machine slept for");
  }

  @Test
  void stepOfTheWallClockEndsNoGrantOnLinux() throws Exception {
    assertThat(jvm.run(Sleeper.class)).contains("alive: true", "lost: nothing");
  }

  /** Holds a lease while its wall clock jumps by an hour. */
  public static final class Sleeper {

    private Sleeper() {}

    public static void main(String[] args) throws IOException {
      try (RaftLeases leases = RaftLeases.startSingleNode(Path.of("data"))) {
        Lease lease = leases.lease(LeaseSettings.of("printer", "a", Duration.ofMinutes(10)));
        CompletableFuture<String> loss = new CompletableFuture<>();
        var _ = lease.onLost(lost -> loss.complete(lost.message()));
        await()
            .atMost(Duration.ofMinutes(1))
            .ignoreExceptions()
            .until(() -> lease.acquire().toCompletableFuture().join());

        Instant later = Instant.now().plus(Duration.ofMinutes(30));
        Files.move(
            Files.writeString(Path.of("next"), "+1h"),
            Path.of(OFFSET),
            StandardCopyOption.ATOMIC_MOVE);
        await().until(() -> Instant.now().isAfter(later));

        System.out.println(
            "lost: " + loss.completeOnTimeout("nothing", 5, TimeUnit.SECONDS).join());
        System.out.println("alive: " + lease.checkAlive());
      }
    }
  }
}
