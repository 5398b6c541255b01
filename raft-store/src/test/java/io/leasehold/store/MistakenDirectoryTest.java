package io.leasehold.store;

import static io.leasehold.store.SingleNodes.alone;
import static io.leasehold.store.StoreAssertions.assertStartFails;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.leasehold.store.config.StoreConfig;
import io.leasehold.store.member.StoreNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@NullMarked
final class MistakenDirectoryTest {

  @TempDir private Path parent;

  @ParameterizedTest
  @ValueSource(
      strings = {
        "~/leases",
        "${POD}",
        "$HOME/store",
        "leases # disk",
        "leases leasehold.bootstrap=false"
      })
  void newDirectoryFailsAStartAndARestore(String name) {
    StoreConfig config = alone("shop", parent.resolve(name));

    assertStartFails(
        () -> SingleNodes.start(config).close(), "The data directory contains", "create it first");
    assertThatThrownBy(() -> StoreNode.restore(parent.resolve("backup"), config))
        .hasMessageContaining("create it first");
    assertThat(parent).isEmptyDirectory();
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "store"})
  void existingDirectoryOpensInBothLayouts(String below) throws IOException {
    Path store = Files.createDirectories(parent.resolve("~/$A # b")).resolve(below);

    SingleNodes.start(alone("shop", store)).close();

    assertThat(store.resolve("node.properties")).exists();
  }
}
