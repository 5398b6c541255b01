package io.leasehold.server;

import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.toSet;

import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Finds paths that cannot exist together on the default file systems of Windows and macOS. */
final class PathCase {

  private PathCase() {}

  /** Returns the groups of paths, or of their parents, that differ only in case. */
  static List<Set<String>> clashes(Stream<String> pathsWithSlashes) {
    return pathsWithSlashes
        .flatMap(PathCase::withParents)
        .collect(groupingBy(path -> path.toLowerCase(Locale.ROOT), toSet()))
        .values()
        .stream()
        .filter(spellings -> spellings.size() > 1)
        .toList();
  }

  private static Stream<String> withParents(String path) {
    return IntStream.rangeClosed(1, path.length())
        .filter(end -> end == path.length() || path.charAt(end) == '/')
        .mapToObj(end -> path.substring(0, end));
  }
}
