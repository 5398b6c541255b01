package io.leasehold.store.member.storage;

import io.leasehold.store.StoreStartException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Finds a member's store in a data directory. An embedded member creates its store in {@code DIR}
 * and the server in {@code DIR/store}. Both paths lead to whichever exists, because a new store
 * beside the old one would grant the same leases again. Only reads, and takes no locks.
 *
 * <p>If both places have a store and their clusters' names differ, the configured cluster's store
 * is used. Of two stores of one cluster, each form uses the one in its own place. Stores of two
 * separate clusters with the same name fail a start and a recovery.
 */
public final class StoreLocation {

  /** The subdirectory in which the server creates its store. */
  public static final String SUBDIRECTORY = "store";

  /** Files that reveal a store whose identity file is lost or damaged. */
  private static final List<String> TRACES =
      List.of("node.term", AppliedIndexFile.FILE, "node.flushed", "table/CURRENT");

  private StoreLocation() {}

  /** Returns where the server creates its store, unless {@link #find} finds an existing one. */
  public static Path storeIn(Path dataDirectory) {
    return dataDirectory.resolve(SUBDIRECTORY);
  }

  /**
   * An existing store.
   *
   * @param identity empty if it is unreadable
   */
  private record Store(Path root, Optional<IdentityFile.Summary> identity) {

    /** False for a member that has neither entered a group nor been restored. */
    boolean hasData() {
      return identity.map(it -> it.group().isPresent() || it.tokenFloor() > 0).orElse(true);
    }

    Optional<String> cluster() {
      return identity.map(IdentityFile.Summary::cluster);
    }

    Optional<Path> groupId() {
      return identity.flatMap(IdentityFile.Summary::group).map(Path::getFileName);
    }
  }

  /**
   * Returns the directory for a member of a cluster: its existing store, or else the configured
   * path. The store may be another member's or unreadable, which opening it reports.
   *
   * @throws StoreStartException if there are stores of two clusters with this name
   */
  public static Path find(Path configured, String cluster) {
    return choose(configured, Optional.of(cluster));
  }

  /**
   * Like {@link #find}, when the cluster name is unknown. Uses the cluster of the store nearest to
   * the path.
   */
  public static Path findAny(Path configured) {
    return choose(configured, Optional.empty());
  }

  /** Returns the store that a path leads to, if there is one. */
  public static Optional<Path> existing(Path configured) {
    return stores(configured).stream().map(Store::root).findFirst();
  }

  /**
   * Rejects a new store if another has appeared beside it. Each node calls this after writing its
   * identity, so at least one of two that start together sees the other.
   */
  static void requireAlone(Path root) {
    for (Store store : stores(root)) {
      if (!store.root().equals(root)) {
        throw new StoreStartException(
            "data directory %s is in use by another node, which has just created its store in %s: stop that node, or configure another directory if this is a different member"
                .formatted(root, store.root()),
            null);
      }
    }
  }

  private static Path choose(Path configured, Optional<String> cluster) {
    List<Store> all = stores(configured);
    List<Store> used = all.stream().filter(Store::hasData).toList();
    if (used.isEmpty()) {
      return all.isEmpty() ? configured : all.getFirst().root();
    }
    Store nearest = used.getFirst();
    if (nearest.identity().isEmpty()) {
      // Select the store even though its identity is unreadable: another may have older data.
      return nearest.root();
    }
    Optional<String> wanted = cluster.or(nearest::cluster);
    List<Store> own = used.stream().filter(store -> store.cluster().equals(wanted)).toList();
    Store chosen = own.isEmpty() ? nearest : own.getFirst();
    for (Store other : own) {
      if (!other.groupId().equals(chosen.groupId())) {
        throw new StoreStartException(
            "%s and %s hold the data of two separate clusters named '%s', which may have granted the same leases: keep one and move the other away (docs/upgrading.md, Two clusters in one data directory)"
                .formatted(chosen.root(), other.root(), wanted.orElseThrow()),
            null);
      }
    }
    return chosen.root();
  }

  /** Lists the stores in the path itself, above it and below it, in that order. */
  private static List<Store> stores(Path configured) {
    Path root = configured.toAbsolutePath().normalize();
    List<Store> stores = new ArrayList<>();
    read(root, configured).ifPresent(stores::add);
    for (Path above = root; above.endsWith(SUBDIRECTORY) && above.getParent() != null; ) {
      above = above.getParent();
      read(above, above).ifPresent(stores::add);
    }
    Stream.iterate(root.resolve(SUBDIRECTORY), Files::isDirectory, it -> it.resolve(SUBDIRECTORY))
        .forEach(below -> read(below, below).ifPresent(stores::add));
    return stores;
  }

  private static Optional<Store> read(Path root, Path shown) {
    try {
      return Optional.of(new Store(shown, Optional.of(IdentityFile.summary(root))));
    } catch (IOException | StoreStartException _) {
      // A node.properties alone may belong to another program.
      return TRACES.stream().map(root::resolve).anyMatch(Files::exists)
          ? Optional.of(new Store(shown, Optional.empty()))
          : Optional.empty();
    }
  }
}
