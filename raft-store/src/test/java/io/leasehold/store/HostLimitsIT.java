package io.leasehold.store;

import static io.leasehold.store.StoreAssertions.assertServes;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.assertj.core.api.Assumptions.assumeThat;

import io.leasehold.store.config.StoreConfig;
import io.leasehold.store.member.StoreNode;
import io.leasehold.store.member.storage.DataDirectory;
import java.io.FileInputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Restrictions of the operating system are worked around or reported by name. */
@EnabledOnOs(OS.LINUX)
final class HostLimitsIT {

  @TempDir Path root;

  @Test
  void noexecTempDirectoryWorksUnlessTheDataDirectoryIsNoexecToo() throws Exception {
    String noexec = Files.createDirectory(root.resolve("noexec")).toString();
    assumeThat(run("mount", "-t", "tmpfs", "-o", "noexec,size=128m", "tmpfs", noexec))
        .as("only root can mount")
        .isZero();
    try {
      new ChildJvm(root).properties("java.io.tmpdir=" + noexec).run(Noexec.class);
    } finally {
      assertThat(run("umount", "-l", noexec)).isZero();
    }
  }

  static final class Noexec {
    public static void main(String[] args) {
      StoreConfig config = StoreConfig.of("c", "n1", FreeMembers.three(), Path.of("noexec/n1"));
      assertThatThrownBy(() -> StoreNode.start(config))
          .isInstanceOf(StoreStartException.class)
          .hasMessageContainingAll("native library", "mounted noexec", "ROCKSDB_SHAREDLIB_DIR")
          .hasCauseInstanceOf(UnsatisfiedLinkError.class);

      try (StoreCluster cluster = StoreCluster.start(Path.of("data"))) {
        assertServes(cluster.follower());
      }
    }
  }

  @Test
  void exhaustedFileDescriptorsAreNamedAtStartAndLater() throws Exception {
    new ChildJvm(root).openFilesLimit(512).environment("LANGUAGE", "de").run(NoDescriptors.class);
  }

  static final class NoDescriptors {
    public static void main(String[] args) throws Exception {
      StoreConfig config =
          StoreConfig.of("c", "n1", List.of(FreeMembers.named("n1")), Path.of("n1"));
      DataDirectory directory = DataDirectory.open(config);
      directory.close();
      Deque<FileInputStream> leak = new ArrayDeque<>();
      Throwable failure = exhaust(leak);
      // Free two descriptors, because loading a class from a directory needs one.
      leak.pop().close();
      leak.pop().close();

      String whileRunning = directory.explain("cannot write the log", failure);
      Throwable atStart = catchThrowable(() -> StoreNode.start(config));
      for (FileInputStream each : leak) {
        each.close();
      }

      assertThat(List.of(whileRunning, atStart.getMessage()))
          .allSatisfy(text ->
              assertThat(text)
                  .contains("out of file descriptors", "ulimit -n")
                  .doesNotContain("disk", "empty"));
      try (StoreNode node = SingleNodes.start(config)) {
        assertServes(node);
      }
    }

    private static IOException exhaust(Deque<FileInputStream> leak) {
      // Searching for a missing resource opens every jar while that is still possible.
      assertThat(ClassLoader.getSystemResource("missing")).isNull();
      try {
        while (true) {
          leak.push(new FileInputStream("/dev/null"));
        }
      } catch (IOException e) {
        return e;
      }
    }
  }

  private static int run(String... command) throws Exception {
    return new ProcessBuilder(command)
        .redirectError(ProcessBuilder.Redirect.DISCARD)
        .start()
        .waitFor();
  }
}
