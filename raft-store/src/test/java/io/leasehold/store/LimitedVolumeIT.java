package io.leasehold.store;

import static io.leasehold.store.StoreAssertions.assertStartFails;
import static io.leasehold.store.StoreCluster.LIMIT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assumptions.assumeThat;

import io.leasehold.store.StoreCluster.Client;
import io.leasehold.store.config.StoreConfig;
import io.leasehold.store.member.StoreNode;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A file system that cannot carry a member is refused at the start. A C library imitates it. */
@EnabledOnOs(OS.LINUX)
final class LimitedVolumeIT {

  @TempDir Path root;

  @ParameterizedTest
  @CsvSource({
    "LINK=EPERM, create the hard links of a snapshot (Operation not permitted)",
    "SYNC=EINVAL, sync a directory (Invalid argument)",
    "LOCK=ENOLCK, lock a file (No locks available)"
  })
  void startIsRefusedWithTheNameOfTheFileSystem(String failure, String operation) throws Exception {
    String type = Files.getFileStore(root).type();

    with(failure).run(Refused.class, "of type %s, which cannot %s".formatted(type, operation));
  }

  @Test
  void volumeOnWhichRocksDbCopiesInsteadOfLinkingWorks() throws Exception {
    with("LINK=ENOTSUP").run(TakesSnapshot.class);

    assertThat(root.resolve("n1")).isDirectoryNotContaining("glob:**/.*");
  }

  static final class Refused {
    public static void main(String[] args) {
      assertStartFails(LimitedVolumeIT::start, args[0]);
    }
  }

  static final class TakesSnapshot {
    public static void main(String[] args) throws Exception {
      try (StoreNode node = start()) {
        long index = new Client(1).open(node, LIMIT).index();

        assertThat(StoreCluster.get(node.snapshot(), LIMIT)).isGreaterThanOrEqualTo(index);
      }
    }
  }

  private static StoreNode start() {
    return SingleNodes.start(
        StoreConfig.of("c", "n1", List.of(FreeMembers.named("n1")), Path.of("n1")));
  }

  private ChildJvm with(String failure) throws Exception {
    assumeThat(shell("command -v gcc")).as("needs gcc").isZero();
    try (InputStream source = getClass().getResourceAsStream("limited-volume.c")) {
      Files.copy(source, root.resolve("volume.c"));
    }
    assertThat(shell("gcc -shared -fPIC -o volume.so volume.c -D" + failure)).isZero();
    return new ChildJvm(root).environment("LD_PRELOAD", root.resolve("volume.so").toString());
  }

  private int shell(String command) throws Exception {
    return new ProcessBuilder("sh", "-c", command).directory(root.toFile()).start().waitFor();
  }
}
