package io.leasehold.harness.up;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Lists the chaos reports in a directory or its subdirectories, newest first. Thread-safe. */
final class Reports {

  /** The name prefix of a chaos run's default report directory. */
  private static final String DEFAULT_PREFIX = "leasehold-chaos-report-";

  private static final String FILE = "report.html";
  private static final int MAX = 20;

  private final Path folder;
  private final boolean isGiven;

  private Reports(Path folder, boolean isGiven) {
    this.folder = folder;
    this.isGiven = isGiven;
  }

  /**
   * A link to a report.
   *
   * @param name the name of the run's directory
   * @param atMillis the report's modification time
   */
  record Link(String name, long atMillis) {}

  /** Returns the reports in this directory or its subdirectories. */
  static Reports in(Path folder) {
    return new Reports(folder.toAbsolutePath(), true);
  }

  /** Returns the reports of runs that used the default directory. */
  static Reports found() {
    return new Reports(Path.of(System.getProperty("java.io.tmpdir")), false);
  }

  /** Lists the current reports; empty if the directory cannot be read. */
  List<Link> list() {
    if (isGiven && hasReport(folder)) {
      return List.of(new Link(name(folder), written(folder)));
    }
    try (Stream<Path> inside = Files.list(folder)) {
      return inside
          .filter(this::hasReport)
          .map(run -> new Link(name(run), written(run)))
          .sorted(Comparator.comparingLong(Link::atMillis).reversed())
          .limit(MAX)
          .toList();
    } catch (IOException | UncheckedIOException _) {
      return List.of();
    }
  }

  /** The file of a report that is listed. */
  Optional<Path> file(String name) {
    return list().stream()
        .filter(link -> link.name().equals(name))
        .map(_ -> (hasReport(folder) ? folder : folder.resolve(name)).resolve(FILE))
        .findFirst();
  }

  private boolean hasReport(Path run) {
    return (isGiven || String.valueOf(run.getFileName()).startsWith(DEFAULT_PREFIX))
        && Files.isRegularFile(run.resolve(FILE), LinkOption.NOFOLLOW_LINKS);
  }

  private static String name(Path run) {
    return String.valueOf(run.getFileName());
  }

  private static long written(Path run) {
    try {
      return Files.getLastModifiedTime(run.resolve(FILE)).toMillis();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
