package io.leasehold.store.member.files;

import io.leasehold.internal.platform.PlatformFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.storage.RaftStorageDirectory;

/**
 * Names snapshot directories {@code snapshot.<term>_<index>}, in ASCII digits. Also reads localized
 * names, which have the digits of a locale such as {@code ar_EG}.
 */
public final class SnapshotNames {

  private static final Pattern NAME = Pattern.compile("snapshot\\.(\\p{Nd}+)_(\\p{Nd}+)");

  private SnapshotNames() {}

  public static String of(TermIndex at) {
    return "snapshot." + at.getTerm() + "_" + at.getIndex();
  }

  public static Optional<TermIndex> parse(String name) {
    Matcher parts = NAME.matcher(name);
    if (!parts.matches()) {
      return Optional.empty();
    }
    try {
      return Optional.of(
          TermIndex.valueOf(Long.parseLong(parts.group(1)), Long.parseLong(parts.group(2))));
    } catch (NumberFormatException outOfRange) {
      return Optional.empty();
    }
  }

  /** Lists the snapshots in a directory, each with its last entry. */
  public static Map<Path, TermIndex> list(Path dir) throws IOException {
    Map<Path, TermIndex> found = new TreeMap<>();
    try (Stream<Path> entries = Files.list(dir)) {
      for (Path entry : entries.filter(Files::isDirectory).toList()) {
        parse(String.valueOf(entry.getFileName())).ifPresent(at -> found.put(entry, at));
      }
    }
    return found;
  }

  public static NavigableMap<Long, Path> inGroup(Path group) throws IOException {
    NavigableMap<Long, Path> found = new TreeMap<>();
    Path dir = group.resolve(RaftStorageDirectory.STATE_MACHINE_DIR_NAME);
    if (!Files.notExists(dir)) {
      list(dir).forEach((snapshot, at) -> found.put(at.getIndex(), snapshot));
    }
    return found;
  }

  /** Returns the last index of a group's newest snapshot, or -1. */
  public static long newestIndex(Path group) throws IOException {
    NavigableMap<Long, Path> snapshots = inGroup(group);
    return snapshots.isEmpty() ? -1 : snapshots.lastKey();
  }

  /** Gives localized snapshots their names in ASCII digits. */
  public static void normalize(Path dir) throws IOException {
    for (Map.Entry<Path, TermIndex> snapshot : list(dir).entrySet()) {
      Path ascii = dir.resolve(of(snapshot.getValue()));
      if (!Files.exists(ascii)) {
        PlatformFiles.CURRENT.rename(snapshot.getKey(), ascii);
        PlatformFiles.CURRENT.force(dir);
      } else if (!ascii.equals(snapshot.getKey())) {
        // The same snapshot already exists under its ASCII name.
        PlatformFiles.CURRENT.deleteTree(snapshot.getKey());
      }
    }
  }
}
