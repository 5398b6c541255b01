package io.leasehold.store;

import static io.leasehold.store.StoreCluster.LIMIT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.leasehold.store.StoreCluster.Client;
import io.leasehold.store.config.StoreConfig;
import io.leasehold.store.member.StoreNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Other local users can read neither a data directory nor a backup, whatever the umask. */
@EnabledOnOs(OS.LINUX)
final class PrivateDataIT {

  @TempDir Path root;

  @Test
  void newDirectoriesAndBackupsArePrivate() throws Exception {
    Files.setAttribute(Files.createDirectory(root.resolve("existing")), "unix:mode", 0755);
    Files.setAttribute(Files.createDirectory(root.resolve("volume")), "unix:mode", 02777);

    // Without a temp directory, the first start creates its directory for the native library.
    new ChildJvm(root).umask("002").properties("java.io.tmpdir=missing").run(Lifecycle.class);

    assertThat(
            List.of("first", "parent/started", "restored", "recovered", "server", "server/store"))
        .allSatisfy(name -> assertThat(mode(name)).as(name).isEqualTo("rwx------"));
    assertThat(mode("backup.zip")).isEqualTo("rw-------");
    assertThat(mode("parent")).isEqualTo("rwxrwxr-x");
    assertThat(mode("existing")).isEqualTo("rwxr-x---");
    assertThat(List.of(mode("volume/data"), mode("volume/data/store"))).containsOnly("rwxrwx---");
  }

  @ParameterizedTest
  @CsvSource({"755,750", "775,770", "750,750", "700,700", "2755,2750", "2775,2775", "777,777"})
  void startExcludesOthersUnlessTheDirectoryIsShared(String before, String after) throws Exception {
    Path directory = Files.createDirectory(root.resolve("data"));
    StoreConfig config = Lifecycle.config("shop", directory.toString());

    for (int start = 1; start <= 2; start++) {
      Files.setAttribute(directory, "unix:mode", Integer.parseInt(before, 8));
      try (StoreNode node = SingleNodes.start(config)) {
        var _ = new Client(start).open(node, LIMIT);
        int mode = (Integer) Files.getAttribute(directory, "unix:mode") & 07777;
        assertThat(Integer.toOctalString(mode)).as("start %d", start).isEqualTo(after);
      }
    }
  }

  @Test
  void rejectedDirectoryKeepsItsMode() throws Exception {
    Path directory = Files.createDirectory(root.resolve("other"));
    Files.setAttribute(directory, "unix:mode", 0755);
    Files.createFile(directory.resolve("index.html"));

    assertThatThrownBy(() -> SingleNodes.start(Lifecycle.config("shop", directory.toString())))
        .isInstanceOf(StoreStartException.class);

    assertThat(mode("other")).isEqualTo("rwxr-xr-x");
  }

  static final class Lifecycle {
    public static void main(String[] args) throws Exception {
      try (StoreNode node = SingleNodes.start(config("old", "first"))) {
        var _ = new Client(1).open(node, LIMIT);
        assertThat(node.backup(Path.of("backup.zip"))).succeedsWithin(LIMIT);
      }
      SingleNodes.start(config("old", "parent/started")).close();
      for (String name : List.of("restored", "server/store", "existing", "volume/data/store")) {
        var _ = StoreNode.restore(Path.of("backup.zip"), config("new", name));
      }
      var _ = StoreNode.recover(Path.of("first"), config("new", "recovered"));
    }

    private static StoreConfig config(String cluster, String directory) {
      return StoreConfig.of(cluster, "n1", List.of(FreeMembers.named("n1")), Path.of(directory));
    }
  }

  private String mode(String name) throws IOException {
    return PosixFilePermissions.toString(Files.getPosixFilePermissions(root.resolve(name)));
  }
}
