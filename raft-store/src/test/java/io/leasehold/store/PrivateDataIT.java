package io.leasehold.store;

import static io.leasehold.store.StoreCluster.LIMIT;
import static org.assertj.core.api.Assertions.assertThat;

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

/** Other local users can read neither a new data directory nor a backup, whatever the umask. */
@EnabledOnOs(OS.LINUX)
final class PrivateDataIT {

  @TempDir Path root;

  @Test
  void newDirectoriesAndBackupsArePrivateAndExistingOnesKeepTheirMode() throws Exception {
    Files.setAttribute(Files.createDirectory(root.resolve("existing")), "unix:mode", 0755);
    Files.setAttribute(Files.createDirectory(root.resolve("volume")), "unix:mode", 02777);

    // Without a temp directory, the first start creates its directory for the native library.
    new ChildJvm(root).umask("002").properties("java.io.tmpdir=missing").run(Lifecycle.class);

    assertThat(
            List.of("first", "parent/started", "restored", "recovered", "server", "server/store"))
        .allSatisfy(name -> assertThat(mode(name)).as(name).isEqualTo("rwx------"));
    assertThat(mode("backup.zip")).isEqualTo("rw-------");
    assertThat(mode("parent")).isEqualTo("rwxrwxr-x");
    assertThat(mode("existing")).isEqualTo("rwxr-xr-x");
    assertThat(List.of(mode("volume/data"), mode("volume/data/store"))).containsOnly("rwxrwx---");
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
