package io.leasehold.store.member.patches.files;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * A file of the Raft log, as its name describes it.
 *
 * @param first the index of its first entry
 * @param last the index of its last entry; empty while the segment is open
 */
public record LogSegment(Path file, long first, OptionalLong last) {

  private static final Pattern NAME =
      Pattern.compile("log_(?:inprogress_)?(\\d{1,18})(?:-(\\d{1,18}))?");

  boolean isOpen() {
    return last.isEmpty();
  }

  /** Returns a group's segments, newest first. */
  static List<LogSegment> list(Path groupFolder) throws IOException {
    Path current = groupFolder.resolve("current");
    if (!Files.isDirectory(current)) {
      return List.of();
    }
    try (Stream<Path> files = Files.list(current)) {
      return files
          .sorted()
          .flatMap(file -> parse(file).stream())
          .sorted(Comparator.comparingLong(LogSegment::first).reversed())
          .toList();
    }
  }

  /** Names two neighbouring segments that overlap or leave a gap; empty if there are none. */
  public static Optional<String> discontinuity(Path groupFolder) throws IOException {
    List<LogSegment> all = list(groupFolder);
    for (int i = 1; i < all.size(); i++) {
      LogSegment older = all.get(i);
      LogSegment newer = all.get(i - 1);
      if (!older.last.equals(OptionalLong.of(newer.first - 1))) {
        return Optional.of(
            newer.file.getFileName() + " does not continue " + older.file.getFileName());
      }
    }
    return Optional.empty();
  }

  private static Optional<LogSegment> parse(Path file) {
    Matcher name = NAME.matcher(String.valueOf(file.getFileName()));
    if (!name.matches()) {
      return Optional.empty();
    }
    OptionalLong last =
        name.group(2) == null
            ? OptionalLong.empty()
            : OptionalLong.of(Long.parseLong(name.group(2)));
    return Optional.of(new LogSegment(file, Long.parseLong(name.group(1)), last));
  }
}
