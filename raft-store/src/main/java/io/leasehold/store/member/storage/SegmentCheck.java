package io.leasehold.store.member.storage;

import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Finds a deleted log segment in successive listings. Does no I/O. Not thread-safe. */
final class SegmentCheck {

  static final String OPEN_PREFIX = "log_inprogress_";

  private static final Pattern NAME =
      Pattern.compile("log_(?:inprogress_)?(\\d{1,18})(?:-(\\d{1,18}))?");

  private static final long OPEN = Long.MAX_VALUE;

  /**
   * The first index of the latest open segment, or -1. Ratis keeps appending to a deleted one, so a
   * snapshot cannot make up for it.
   */
  private long openedAt = -1;

  /**
   * Returns the segment's name, or as much of it as is known.
   *
   * @param snapshotIndex -1 without a snapshot
   * @param needed an applied and flushed entry, which no truncation can remove
   */
  Optional<String> missing(List<String> files, long snapshotIndex, long needed) {
    NavigableMap<Long, Long> lastByFirst = new TreeMap<>();
    for (String file : files) {
      Matcher name = NAME.matcher(file);
      if (name.matches()) {
        long last = name.group(2) == null ? OPEN : Long.parseLong(name.group(2));
        lastByFirst.merge(Long.parseLong(name.group(1)), last, Math::max);
      }
    }
    if (openedAt >= 0 && lastByFirst.ceilingKey(openedAt) == null) {
      return Optional.of(OPEN_PREFIX + openedAt);
    }
    long covered = snapshotIndex;
    for (Map.Entry<Long, Long> segment : lastByFirst.entrySet()) {
      if (covered < needed && segment.getKey() <= covered + 1) {
        covered = Math.max(covered, segment.getValue());
        openedAt = covered == OPEN ? segment.getKey() : -1;
      }
    }
    if (covered >= needed) {
      return Optional.empty();
    }
    return Optional.of(
        lastByFirst.containsValue(OPEN)
            ? "log_N or a snapshot with entry " + (covered + 1)
            : OPEN_PREFIX + "N");
  }

  /**
   * Returns the segments whose header Ratis has certainly written: the closed ones, and the open
   * one once it has a flushed entry. Call it after {@link #missing}, with the same arguments.
   *
   * <p>{@code needed} alone does not prove such an entry, because an installed snapshot raises it.
   */
  Stream<String> written(List<String> files, long needed) {
    return files.stream()
        .filter(NAME.asMatchPredicate())
        .filter(file ->
            !file.startsWith(OPEN_PREFIX)
                || (openedAt <= needed && file.equals(OPEN_PREFIX + openedAt)))
        .sorted();
  }
}
