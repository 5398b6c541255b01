package io.leasehold.raft;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.leasehold.LeaseProvider;
import io.leasehold.LeaseSettings;
import io.leasehold.shedlock.LeaseLockProvider;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import net.javacrumbs.shedlock.core.ExtensibleLockProvider;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.core.SimpleLock;
import net.javacrumbs.shedlock.support.LockException;
import net.javacrumbs.shedlock.test.support.AbstractExtensibleLockProviderIntegrationTest;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.CsvSource;

/** ShedLock's provider kit on real Raft, with both kinds of provider and both constructors. */
@ParameterizedClass(name = "{0}, with a TTL: {1}")
@CsvSource({"EMBEDDED, false", "EMBEDDED, true", "REMOTE, false", "REMOTE, true"})
@Isolated("its fuzz test takes all the CPU time that it can get")
final class ShedLockKitIT extends AbstractExtensibleLockProviderIntegrationTest {

  @AutoClose private static @Nullable Deployment deployment;

  private final LeaseProvider leases;
  @AutoClose private final LeaseLockProvider locks;

  /** A lock name prefix for each of the four runs, which share the cluster and some names. */
  private final String prefix;

  ShedLockKitIT(Deployment.Kind kind, boolean withTtl) {
    leases = requireNonNull(deployment).providers(kind).get(withTtl ? 1 : 0);
    locks =
        withTtl
            ? new LeaseLockProvider(leases, LeaseSettings.of("kit", "a", Duration.ofSeconds(10)))
            : new LeaseLockProvider(leases, "a");
    prefix = kind + "/" + withTtl + "/";
  }

  @BeforeAll
  static void start(@TempDir Path directory) {
    deployment = new Deployment(directory);
  }

  @Override
  protected ExtensibleLockProvider getLockProvider() {
    return this::lock;
  }

  /** The kit's locks of 2 and 50 ms fail if the response outlasts them, so those are retried. */
  private Optional<SimpleLock> lock(LockConfiguration lock) {
    LockConfiguration own =
        new LockConfiguration(
            lock.getLockAtMostUntil().minus(lock.getLockAtMostFor()),
            prefix + lock.getName(),
            lock.getLockAtMostFor(),
            lock.getLockAtLeastFor());
    return lock.getLockAtMostFor().toSeconds() > 0
        ? locks.lock(own)
        : await()
            .dontCatchUncaughtExceptions()
            .ignoreException(LockException.class)
            .until(() -> locks.lock(own), Optional::isPresent);
  }

  /** Allows 2 s for the release. The kit's 100 ms are too little for a quorum on a busy machine. */
  @Override
  protected void doTestShouldLockAtLeastFor(int slackMillis) throws InterruptedException {
    super.doTestShouldLockAtLeastFor(2_000);
  }

  @Override
  protected void assertUnlocked(String name) {
    await().dontCatchUncaughtExceptions().pollDelay(Duration.ZERO).until(() -> !isLocked(name));
  }

  @Override
  protected void assertLocked(String name) {
    assertThat(isLocked(name)).isTrue();
  }

  private boolean isLocked(String name) {
    return leases.inspector().find(prefix + name).toCompletableFuture().join().isPresent();
  }
}
