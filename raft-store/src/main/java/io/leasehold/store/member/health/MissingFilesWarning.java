package io.leasehold.store.member.health;

import io.leasehold.store.logging.QueuedLogger;
import io.leasehold.store.member.port.admin.QuorumGuard;
import io.leasehold.store.member.storage.RestartFiles;
import io.leasehold.store.member.storage.table.TableException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;

/**
 * Warns while files that a restart needs are missing. It does not stop the member, because all
 * members may share the cause, such as a cleanup job. The disk thread calls {@link #check}.
 */
public final class MissingFilesWarning {

  /** A file must be missing in two consecutive checks, because a listing can miss a rename. */
  public static final Duration INTERVAL = Duration.ofSeconds(1);

  private static final QueuedLogger LOG = QueuedLogger.of(MissingFilesWarning.class);
  private static final int NAMED_MAX = 5;

  private final String node;
  private final Path root;
  private final Search search;
  private final BooleanSupplier isOnlyVoter;
  private List<Path> suspected = List.of();
  private volatile Optional<String> warning = Optional.empty();

  public interface Search {
    List<Path> missing() throws IOException;
  }

  public MissingFilesWarning(String node, Path root, Search search, BooleanSupplier isOnlyVoter) {
    this.node = node;
    this.root = root;
    this.search = search;
    this.isOnlyVoter = isOnlyVoter;
  }

  public void check() {
    List<Path> before = suspected;
    try {
      suspected = search.missing();
    } catch (IOException | UncheckedIOException | TableException | IllegalStateException e) {
      LOG.debug("node {} cannot list its files, or its table is not open", node, e);
      return;
    }
    List<Path> missing = suspected.stream().filter(before::contains).toList();
    if (!missing.isEmpty()) {
      String text = describe(missing);
      if (!warning.equals(Optional.of(text))) {
        LOG.error("node {}: {}", node, text);
      }
      warning = Optional.of(text);
    } else if (suspected.isEmpty() && warning.isPresent()) {
      warning = Optional.empty();
      LOG.info("node {} no longer lacks any file", node);
    }
  }

  /** The remedy depends on the state of all members, so it is left to the manual. */
  private String describe(List<Path> missing) {
    return "files that this member needs for a restart are missing from %s (%s%s)%s: do not restart it, %s; follow the manual (docs/operations.md, Deleted files)"
        .formatted(
            root,
            missing.stream().limit(NAMED_MAX).map(Path::toString).collect(Collectors.joining(", ")),
            missing.size() > NAMED_MAX ? " and " + (missing.size() - NAMED_MAX) + " more" : "",
            missing.stream().anyMatch(RestartFiles::isDeletedOpenSegment)
                ? QuorumGuard.STOPS_IN_NEW_TERM
                : "",
            isOnlyVoter.getAsBoolean()
                ? "because the only voter may hold the only copy"
                : "and stop no other member yet");
  }

  /** Thread-safe. */
  public Optional<String> warning() {
    return warning;
  }
}
