package io.leasehold.shedlock;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.leasehold.LeaseSettings;
import io.leasehold.memory.InMemoryLeases;
import java.time.Duration;
import net.javacrumbs.shedlock.core.ExtensibleLockProvider;
import net.javacrumbs.shedlock.test.support.AbstractExtensibleLockProviderIntegrationTest;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/**
 * ShedLock's own kit for lock providers, in real time. Its tests mostly wait, so they run
 * concurrently.
 */
@Execution(ExecutionMode.CONCURRENT)
final class LeaseLockProviderKitIT extends AbstractExtensibleLockProviderIntegrationTest {

  private final InMemoryLeases leases = InMemoryLeases.create();
  private final LeaseLockProvider locks =
      new LeaseLockProvider(leases, LeaseSettings.of("kit", "n1", Duration.ofSeconds(10)));

  @AfterEach
  void close() {
    locks.close();
    leases.close();
  }

  @Override
  protected ExtensibleLockProvider getLockProvider() {
    return locks;
  }

  /** Polls, because a timer releases expired locks and can be late on a busy machine. */
  @Override
  protected void assertUnlocked(String lockName) {
    await("the lock is released").until(() -> !isLocked(lockName));
  }

  @Override
  protected void assertLocked(String lockName) {
    assertThat(isLocked(lockName)).isTrue();
  }

  private boolean isLocked(String lockName) {
    return leases.inspector().find(lockName).toCompletableFuture().join().isPresent();
  }
}
