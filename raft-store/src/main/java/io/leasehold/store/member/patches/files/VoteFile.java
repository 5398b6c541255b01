package io.leasehold.store.member.patches.files;

import io.leasehold.internal.platform.PlatformFiles;
import io.leasehold.store.StoreStartException;
import io.leasehold.store.logging.QueuedLogger;
import io.leasehold.store.member.files.Remedies;
import io.leasehold.store.member.patches.files.TermFile.Noted;
import java.io.IOException;
import java.io.StringReader;
import java.io.StringWriter;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.Objects;
import java.util.Optional;
import java.util.Properties;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Protects {@code raft-meta}, in which Ratis stores the term and vote. Thread-safe.
 *
 * <p>A save syncs a temporary file and renames it, but does not sync the rename, so a power failure
 * can leave both files. Releases without {@link VoteWriter} can leave an empty file. If a save
 * fails, the old vote stays while entries of the new term are appended. A vote is sent only after
 * it is saved, but these faults can lose earlier votes.
 *
 * <p>Startup therefore uses the latest of the file, the temporary file, {@link TermFile} and the
 * term of the last log entry, which already has a leader. An empty file with no recorded term is
 * rejected.
 */
public final class VoteFile {

  private static final QueuedLogger LOG = QueuedLogger.of(VoteFile.class);
  private static final int BYTES_MAX = 16 << 10;
  private static final String TERM = "term";
  private static final String VOTED_FOR = "votedFor";

  private final Path root;
  private final Path group;
  private final Path file;
  private final String node;
  private final TermFile note;
  private boolean missed;
  private boolean noted;

  /** Whether the disk rejected the last write of a vote. */
  private volatile boolean rejected;

  /** The file's attributes at the last check. */
  private @Nullable BasicFileAttributes checked;

  /** The term for which the file need not be read while its attributes are unchanged, or -1. */
  private long verifiedTerm = -1;

  /**
   * @param root the data directory
   * @param group Ratis' directory for the group
   */
  public VoteFile(Path root, Path group, String node) throws IOException {
    this.root = root;
    this.group = group;
    this.file = in(group);
    this.node = node;
    this.note = TermFile.open(root);
  }

  public static Path in(Path group) {
    return group.resolve("current").resolve("raft-meta");
  }

  /**
   * @param votedFor empty if no vote was cast in this term
   */
  private record Vote(long term, String votedFor) {

    /** Within a term, a cast vote takes precedence so that it is never cast twice. */
    boolean replaces(Vote other) {
      return term > other.term
          || (term == other.term && other.votedFor.isEmpty() && !votedFor.isEmpty());
    }

    static Vote later(Vote one, Vote other) {
      return other.replaces(one) ? other : one;
    }
  }

  public boolean exists() {
    return Files.isRegularFile(file);
  }

  /** Creates the file in a restored data directory, with no vote cast. */
  public void make(long term) throws IOException {
    Files.createDirectories(file.resolveSibling("."));
    write(new Vote(term, ""));
  }

  /**
   * Writes the latest known vote. Call it before Ratis reads the file.
   *
   * @param joined whether the member has ever joined its group
   * @throws StoreStartException if the vote is lost
   */
  public synchronized void restore(boolean joined) throws IOException {
    Optional<Vote> written = read(file);
    if (!joined) {
      if (written.isEmpty()) {
        // The node has never voted, so Ratis can start afresh.
        PlatformFiles.CURRENT.deleteIfExists(file);
      }
      return;
    }
    Noted found = note.read();
    Optional<Vote> beside = read(temporary());
    if (!exists() && beside.isEmpty()) {
      return; // The caller reports the lost Raft state.
    }
    Vote latest =
        Stream.of(written, beside, forItself(trustedTerm(found, written)))
            .flatMap(Optional::stream)
            .reduce(Vote::later)
            .orElseThrow(this::lost);
    latest = Vote.later(latest, forItself(LogTail.lastTerm(group)).orElse(latest));
    if (!written.equals(Optional.of(latest))) {
      write(latest);
      LOG.info(
          "node {} recovered term {}, which was missing from its vote file", node, latest.term);
    }
    if (found.term() != 0) {
      note.write(Noted.NOTHING); // Clear the recorded term, which later votes would make outdated.
    }
  }

  /**
   * Returns the term from the {@link TermFile}, or 0 if it cannot be trusted. If the term was
   * recorded for a stale vote file that is now empty, the member may have voted again since.
   */
  private static long trustedTerm(Noted found, Optional<Vote> written) {
    return found.lost() || written.isPresent() ? found.term() : 0;
  }

  private StoreStartException lost() {
    return new StoreStartException(
        "data directory %s has lost its vote, possibly on a full disk, and it cannot be reconstructed: %s"
            .formatted(root, Remedies.lostState(root)),
        null);
  }

  private Optional<Vote> forItself(long term) {
    return term == 0 ? Optional.empty() : Optional.of(new Vote(term, node));
  }

  /**
   * Checks the file while the server runs, and records a term that it lacks in case the process
   * dies. A concurrent vote in a later term is sent only after it is saved.
   *
   * @return whether the file was empty or unwritable in two consecutive checks; once may be
   *     transient
   */
  public synchronized boolean isLost(LongSupplier term) throws IOException {
    boolean unchanged = isUnchanged() && !rejected;
    if (unchanged && verifiedTerm == term.getAsLong()) {
      return false;
    }
    verifiedTerm = -1;
    boolean before = missed;
    missed = rejected || isEmpty();
    long current = term.getAsLong();
    keep(current);
    // Skip future reads only once two checks have seen the same file attributes, because writes in
    // quick succession can share a modification time.
    if (unchanged && !missed && !noted) {
      verifiedTerm = current;
    }
    return missed && before;
  }

  private boolean isUnchanged() {
    BasicFileAttributes before = checked;
    try {
      checked = Files.readAttributes(file, BasicFileAttributes.class);
    } catch (IOException _) {
      checked = null;
      return false; // the full check handles a missing file
    }
    return before != null
        && before.size() == checked.size()
        && before.lastModifiedTime().equals(checked.lastModifiedTime())
        && Objects.equals(before.fileKey(), checked.fileKey());
  }

  /** Records the server's term if the vote file lacks it. */
  public synchronized void keep(long term) throws IOException {
    Optional<Vote> written = read(file);
    if (written.isEmpty() || written.get().term < term) {
      note.write(new Noted(term, written.isEmpty()));
      noted = true;
    } else if (noted) {
      note.write(Noted.NOTHING);
      noted = false;
    }
  }

  private boolean isEmpty() throws IOException {
    return exists() && PlatformFiles.CURRENT.size(file) == 0;
  }

  /** Parses a vote; empty if the file is missing or incomplete. */
  private static Optional<Vote> read(Path file) throws IOException {
    if (!Files.isRegularFile(file) || PlatformFiles.CURRENT.size(file) > BYTES_MAX) {
      return Optional.empty();
    }
    String text = new String(PlatformFiles.CURRENT.read(file), StandardCharsets.UTF_8);
    Properties properties = new Properties();
    try {
      properties.load(new StringReader(text));
    } catch (IllegalArgumentException _) {
      return Optional.empty();
    }
    String term = properties.getProperty(TERM, "");
    String votedFor = properties.getProperty(VOTED_FOR);
    return text.endsWith("\n") && votedFor != null && term.matches("[0-9]{1,18}")
        ? Optional.of(new Vote(Long.parseLong(term), votedFor))
        : Optional.empty();
  }

  /**
   * Saves a vote with the same steps as Ratis, but renames only a complete file. Calls must not
   * overlap.
   */
  void save(long term, String votedFor) throws IOException {
    ByteBuffer bytes = ByteBuffer.wrap(encode(new Vote(term, votedFor)));
    try (FileChannel out =
        FileChannel.open(
            temporary(),
            StandardOpenOption.CREATE,
            StandardOpenOption.TRUNCATE_EXISTING,
            StandardOpenOption.WRITE)) {
      try {
        while (bytes.hasRemaining()) {
          out.write(bytes);
        }
      } catch (IOException e) {
        if (out.isOpen()) { // An interrupt closes the channel, and is not a disk failure.
          rejected = true;
        }
        throw e;
      }
      out.force(true);
    }
    PlatformFiles.CURRENT.rename(temporary(), file);
    rejected = false;
  }

  private Path temporary() {
    return file.resolveSibling(file.getFileName() + ".tmp");
  }

  private void write(Vote vote) throws IOException {
    PlatformFiles.CURRENT.replace(file, encode(vote));
  }

  private static byte[] encode(Vote vote) throws IOException {
    Properties properties = new Properties();
    properties.setProperty(TERM, Long.toString(vote.term));
    properties.setProperty(VOTED_FOR, vote.votedFor);
    StringWriter text = new StringWriter();
    properties.store(text, null);
    return text.toString().getBytes(StandardCharsets.UTF_8);
  }
}
