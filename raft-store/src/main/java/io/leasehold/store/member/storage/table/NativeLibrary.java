package io.leasehold.store.member.storage.table;

import io.leasehold.internal.platform.OperatingSystem;
import io.leasehold.internal.platform.PrivateFiles;
import io.leasehold.store.StoreStartException;
import io.leasehold.store.member.storage.table.LoadRemedy.Attempt;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.CodeSource;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.rocksdb.NativeLibraryLoader;
import org.rocksdb.RocksDB;

/**
 * Loads RocksDB's native library and checks its version. Thread-safe.
 *
 * <p>RocksDB would unpack 15 MB into the temp directory and leave them there if the process is
 * killed. This class unpacks into a private directory and deletes it right after loading. On
 * Windows, a later start deletes it; see {@link UnusedLibraries}.
 */
public final class NativeLibrary {

  // RocksDB 8.6 introduced table format 6, which data directories, snapshots and backups use.
  private static final int MAJOR_MIN = 8;
  private static final int MINOR_MIN = 6;

  private static boolean loaded;

  private NativeLibrary() {}

  /**
   * Loads the library unless it is loaded already.
   *
   * @param dataDirectories tried if the temp directory is missing, full, read-only or noexec
   * @throws StoreStartException if the library cannot be loaded or is too old
   * @throws TableException if RocksDB cannot open paths in a data directory
   */
  public static synchronized void load(Path... dataDirectories) {
    Stream.of(dataDirectories).forEach(NativePath::requireSupported);
    if (!loaded) {
      loadFromAny(List.of(dataDirectories));
      try {
        RocksDB.Version version = RocksDB.rocksdbVersion();
        requireVersion(version.getMajor(), version.getMinor(), version.getPatch());
      } catch (NoSuchMethodError e) {
        throw tooOld("RocksDB", e);
      }
      loaded = true;
    }
  }

  static void requireVersion(int major, int minor, int patch) {
    if (major < MAJOR_MIN || (major == MAJOR_MIN && minor < MINOR_MIN)) {
      throw tooOld("RocksDB %s.%s.%s".formatted(major, minor, patch), null);
    }
  }

  private static StoreStartException tooOld(String library, @Nullable Throwable cause) {
    CodeSource jar = RocksDB.class.getProtectionDomain().getCodeSource();
    return new StoreStartException(
        "%s from %s is too old: put org.rocksdb:rocksdbjni 8.6.7 or later in its place; if another dependency needs that jar, as Flink needs frocksdbjni, use a remote client (RemoteLeases), which needs no RocksDB"
            .formatted(library, jar == null ? "an unknown jar" : jar.getLocation()),
        cause);
  }

  private static void loadFromAny(List<Path> dataDirectories) {
    String named = System.getenv(LoadRemedy.DIRECTORY_VARIABLE);
    String temp = named == null || named.isEmpty() ? System.getProperty("java.io.tmpdir") : named;
    try {
      unpackAndLoad(Path.of(temp));
    } catch (IllegalCallerException denied) {
      throw accessDenied(denied);
    } catch (IOException | RuntimeException | UnsatisfiedLinkError first) {
      List<Attempt> attempts = new ArrayList<>(List.of(new Attempt(temp, first)));
      for (Path directory : dataDirectories) {
        try {
          PrivateFiles.createDirectory(directory);
          unpackAndLoad(directory);
          return;
        } catch (IllegalCallerException denied) {
          throw accessDenied(denied);
        } catch (IOException | RuntimeException | UnsatisfiedLinkError next) {
          first.addSuppressed(next);
          attempts.add(new Attempt(directory.toString(), next));
        }
      }
      List<String> failures =
          attempts.stream().map(each -> each.directory() + " (" + each.failure() + ")").toList();
      throw new StoreStartException(
          "cannot load RocksDB's native library from %s: %s"
              .formatted(
                  String.join(" or ", failures),
                  LoadRemedy.of(OperatingSystem.current(), attempts)),
          first);
    }
  }

  private static StoreStartException accessDenied(IllegalCallerException cause) {
    Module module = NativeLibraryLoader.class.getModule();
    return new StoreStartException(
        "the JVM denies native access (--illegal-native-access=deny), which RocksDB needs: start Java with --enable-native-access="
            + (module.isNamed() ? module.getName() : "ALL-UNNAMED"),
        cause);
  }

  private static void unpackAndLoad(Path parent) throws IOException {
    if (OperatingSystem.current() == OperatingSystem.WINDOWS) {
      UnusedLibraries.deleteIn(parent, Instant.now());
    }
    Path unpacked = Files.createTempDirectory(parent, UnusedLibraries.PREFIX);
    try {
      unpacked.toFile().deleteOnExit();
      NativeLibraryLoader.getInstance().loadLibrary(unpacked.toString());
    } finally {
      delete(unpacked);
    }
    RocksDB.loadLibrary(); // The library is already loaded, so this call does not unpack it again.
  }

  private static void delete(Path folder) throws IOException {
    List<Path> files;
    try (Stream<Path> all = Files.list(folder)) {
      files = all.toList();
    }
    boolean deleted = true;
    for (Path file : files) {
      deleted &= file.toFile().delete();
    }
    if (deleted) {
      Files.delete(folder);
    }
  }
}
