package io.leasehold.raft;

import static io.leasehold.store.StoreAssertions.assertStartFails;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.leasehold.LeaseSettings;
import io.leasehold.store.ChildJvm;
import io.leasehold.store.StoreStartException;
import io.leasehold.store.member.storage.backup.BackupFile;
import io.leasehold.testing.FreePorts;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Starts under the JDK's optional restrictions. Each child JVM makes the assertions. */
final class JdkFlagsIT {

  private static final String DENY_NATIVE = "--illegal-native-access=deny";
  private static final String ALLOW_NATIVE = "--enable-native-access=ALL-UNNAMED";
  private static final String ALLOW_UNSAFE = "--sun-misc-unsafe-memory-access=allow";
  private static final Path DATA = Path.of("data");

  @TempDir Path directory;

  private ChildJvm jvmWith(String... flags) {
    return new ChildJvm(directory).options(flags);
  }

  @Test
  void deniedUnsafeFailsEveryStartAndNamesTheFlag() throws Exception {
    jvmWith("--sun-misc-unsafe-memory-access=deny").run(WithoutUnsafe.class);
  }

  @Test
  void deniedNativeAccessFailsAMemberAndNamesTheFlag() throws Exception {
    jvmWith(DENY_NATIVE).run(WithoutNativeAccess.class);
  }

  @Test
  void advisedFlagsLetAMemberServe() throws Exception {
    jvmWith(DENY_NATIVE, ALLOW_NATIVE, ALLOW_UNSAFE).run(Serving.class);
  }

  static final class WithoutUnsafe {
    public static void main(String[] args) {
      RemoteLeasesConfig client = RemoteLeasesConfig.of("shop", "127.0.0.1:" + FreePorts.next());

      assertStartFails(() -> RaftLeases.startSingleNode(DATA), ALLOW_UNSAFE);
      assertThatIllegalStateException()
          .isThrownBy(() -> RemoteLeases.connect(client))
          .withMessageContaining(ALLOW_UNSAFE);
      assertThatIllegalStateException()
          .isThrownBy(() -> ClusterAdmin.connect(client))
          .withMessageContaining(ALLOW_UNSAFE);
      assertThatIllegalStateException()
          .isThrownBy(() -> new BackupFile(Path.of("backup.zip")).verify(DATA))
          .withMessageContaining(ALLOW_UNSAFE);
    }
  }

  static final class WithoutNativeAccess {
    public static void main(String[] args) {
      assertThatThrownBy(() -> RaftLeases.startSingleNode(DATA))
          .isInstanceOf(StoreStartException.class)
          .hasMessageContaining(ALLOW_NATIVE)
          .hasMessageNotContaining("ROCKSDB_SHAREDLIB_DIR");
    }
  }

  static final class Serving {
    public static void main(String[] args) {
      try (RaftLeases leases = RaftLeases.startSingleNode(DATA)) {
        Duration limit = Duration.ofMinutes(1);
        assertThat(leases.lease(LeaseSettings.of("printer", "a", limit)).acquire(limit))
            .succeedsWithin(limit)
            .isEqualTo(true);
      }
    }
  }
}
