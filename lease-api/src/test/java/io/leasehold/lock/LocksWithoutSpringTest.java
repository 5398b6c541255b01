package io.leasehold.lock;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.leasehold.memory.InMemoryLeases;
import io.leasehold.testing.ExclusiveLock;
import java.net.URL;
import java.net.URLClassLoader;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntSupplier;
import org.junit.jupiter.api.Test;

/** The check for Spring's transactions needs no Spring. */
final class LocksWithoutSpringTest {

  @Test
  void everyLockWorksWithOnlyTheJdk() throws Exception {
    URL[] classes = {locationOf(LeaseLock.class), locationOf(Locking.class)};
    try (var loader = new URLClassLoader(classes, ClassLoader.getPlatformClassLoader())) {
      var locking =
          loader.loadClass(Locking.class.getName()).asSubclass(IntSupplier.class).getConstructor();

      assertThat(locking.newInstance().getAsInt()).isEqualTo(ExclusiveLock.values().length);
      assertThatThrownBy(
              () -> loader.loadClass("org.springframework.transaction.TransactionManager"))
          .isInstanceOf(ClassNotFoundException.class);
    }
  }

  private static URL locationOf(Class<?> type) {
    return type.getProtectionDomain().getCodeSource().getLocation();
  }

  /** Counts the locks that it could take. */
  public static final class Locking implements IntSupplier {
    @Override
    public int getAsInt() {
      AtomicInteger locked = new AtomicInteger();
      try (InMemoryLeases leases = InMemoryLeases.create()) {
        for (ExclusiveLock kind : ExclusiveLock.values()) {
          kind.run(leases, locked::incrementAndGet);
        }
      }
      return locked.get();
    }
  }
}
