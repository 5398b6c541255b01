package io.leasehold.store;

import static io.leasehold.store.StoreAssertions.assertStartFails;
import static io.leasehold.store.StoreCluster.LIMIT;
import static io.leasehold.store.StoreCluster.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.leasehold.store.StoreCluster.Client;
import io.leasehold.store.config.StoreConfig;
import io.leasehold.store.member.StoreNode;
import io.leasehold.store.member.storage.DataDirectory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** {@code DIR} and {@code DIR/store} lead to the same store, and none is created beside it. */
final class DirectoryLayoutsIT {

  private static final Duration TTL = Duration.ofMinutes(30);

  /** Two separate clusters named shop, each holding a lease named like its directory. */
  @TempDir static Path samples;

  @TempDir Path root;

  @BeforeAll
  static void createSamples() throws Exception {
    for (String name : List.of("nightly", "second")) {
      try (StoreNode node = SingleNodes.start(config("shop", samples.resolve(name)))) {
        Client holder = new Client(1);
        holder.hold(node, name, TTL);
        get(node.backup(samples.resolve(name + ".zip")), LIMIT);
      }
    }
  }

  @ParameterizedTest(name = "data in {0}, configured {1}")
  @CsvSource({"dir, dir/store", "dir/store, dir", "dir, dir/store/store"})
  void memberContinuesWithTheDataInTheOtherLayout(String data, String configured) throws Exception {
    place("nightly", data);

    assertThat(leasesAfterStart("shop", configured)).containsExactly("nightly");
    assertThat(root.resolve(configured).resolve("node.properties")).doesNotExist();
  }

  @Test
  void storeOfAnotherClusterIsNotBypassed() throws Exception {
    place("nightly", "dir");

    assertRejected(() -> leasesAfterStart("other", "dir/store"), "belongs to cluster 'shop'");
  }

  @Test
  void storeThatLostItsIdentityIsNotBypassed() throws Exception {
    Files.delete(place("nightly", "dir").resolve("node.properties"));

    assertRejected(() -> leasesAfterStart("shop", "dir/store"), "has lost its node.properties");
  }

  @Test
  void damagedStoreDoesNotFallBackToTheOtherLayout() throws Exception {
    place("nightly", "dir");
    Files.writeString(place("second", "dir/store").resolve("node.properties"), "damaged");

    assertRejected(() -> leasesAfterStart("shop", "dir/store"), "is damaged");
  }

  @ParameterizedTest(name = "running in {0}, configured {1}")
  @CsvSource({"dir, dir/store", "dir/store, dir"})
  void storeInUseIsRejectedBeforeItsClusterHasFormed(String running, String configured) {
    try (DataDirectory first = DataDirectory.open(config("shop", root.resolve(running)))) {
      assertThatThrownBy(() -> leasesAfterStart("shop", configured))
          .hasMessageContaining(first.root() + " is in use");
    }
  }

  @Test
  void startFailsAndLeavesNoIdentityIfAnotherNodeCreatedAStoreConcurrently() throws Exception {
    // This store appears after the second node has chosen its directory, and before it opens it.
    place("nightly", "dir");

    assertThatThrownBy(() -> DataDirectory.open(config("shop", root.resolve("dir/store"))).close())
        .hasMessageContaining("has just created its store in " + root.resolve("dir"));
    assertThat(root.resolve("dir/store/node.properties")).doesNotExist();
  }

  @Test
  void twoClustersWithOneNameAreRejectedUntilOneIsMovedAway() throws Exception {
    place("nightly", "dir");
    Path second = place("second", "dir/store");

    for (String path : List.of("dir", "dir/store")) {
      assertRejected(() -> leasesAfterStart("shop", path), "two separate clusters named 'shop'");
      assertRejected(
          () -> WithoutWait.recover(root.resolve(path), config("new", root.resolve("new"))),
          "two separate clusters named 'shop'");
      assertRejected(
          () -> leasesAfterStart("shop", path),
          "(docs/upgrading.md, Two clusters in one data directory)");
    }
    Files.move(second, root.resolve("aside"));
    assertThat(leasesAfterStart("shop", "dir/store")).containsExactly("nightly");
  }

  @Test
  void clustersWithDifferentNamesKeepTheirOwnStores() throws Exception {
    place("nightly", "dir");
    WithoutWait.restore(samples.resolve("second.zip"), config("new", root.resolve("restored")));
    Files.move(root.resolve("restored"), root.resolve("dir/store"));

    assertThat(leasesAfterStart("shop", "dir/store")).containsExactly("nightly");
    assertThat(leasesAfterStart("new", "dir/store")).containsExactly("second");
  }

  @Test
  void storeThatNeverEnteredAClusterIsIgnored() throws Exception {
    place("nightly", "dir");
    DataDirectory.open(config("shop", root.resolve("unused"))).close();
    Files.move(root.resolve("unused"), root.resolve("dir/store"));

    assertThat(leasesAfterStart("shop", "dir/store")).containsExactly("nightly");
  }

  @Test
  void filesOfAnotherProgramAreNotAStore() throws Exception {
    Files.writeString(root.resolve("node.properties"), "node.environment=production");

    assertThat(leasesAfterStart("shop", "store")).isEmpty();
  }

  @ParameterizedTest(name = "data in {0}, configured {1}")
  @CsvSource({"dir, dir/store", "dir/store, dir"})
  void eitherLayoutIsARecoverySourceButNotARestoreOrRecoveryTarget(String data, String configured)
      throws Exception {
    place("nightly", data);
    StoreConfig beside = config("new", root.resolve(configured));

    assertRejected(
        () -> WithoutWait.restore(samples.resolve("second.zip"), beside), "is not empty");
    assertRejected(() -> WithoutWait.recover(samples.resolve("second"), beside), "is not empty");
    assertThat(WithoutWait.recover(beside.folder(), config("new", root.resolve("new"))).leases())
        .isOne();
  }

  private static StoreConfig config(String cluster, Path directory) {
    return SingleNodes.alone(cluster, directory)
        .withElectionTimeout(Duration.ofMillis(100), Duration.ofMillis(200));
  }

  private Path place(String sample, String path) throws IOException {
    Path target = root.resolve(path);
    Files.createDirectories(target.getParent());
    return new FileTree(samples.resolve(sample)).copyTo(target).root();
  }

  private List<String> leasesAfterStart(String cluster, String path) throws Exception {
    try (StoreNode node = SingleNodes.start(config(cluster, root.resolve(path)))) {
      long index = new Client(2).open(node, TTL).index();
      return get(node.readAt(index), LIMIT).all().leases().stream()
          .map(each -> each.lease().name())
          .toList();
    }
  }

  private void assertRejected(ThrowingCallable call, String message) throws IOException {
    Map<Path, Integer> before = new FileTree(root).hashes();

    assertStartFails(call, message);
    assertThat(new FileTree(root).hashes()).isEqualTo(before);
  }
}
