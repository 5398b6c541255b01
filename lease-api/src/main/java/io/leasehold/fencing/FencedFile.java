package io.leasehold.fencing;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.WRITE;
import static java.util.Objects.requireNonNull;

import io.leasehold.internal.platform.PlatformFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * A file that stores its last writer's fencing token in an eight-byte header and rejects smaller
 * tokens. Writes are atomic, and durable on return. A file from another source has no such header,
 * so a write fails with an {@link IOException} and leaves it unchanged.
 *
 * <p>Each write locks the sibling file {@code NAME.lock} and stages its data in {@code NAME.new},
 * so the file system must support locks. A process that pauses during a write, or while it is next
 * in line for the lock, blocks other writers until it resumes or dies. A writer polls for the lock
 * every millisecond, and can be interrupted while it polls. Processes of different releases can
 * share a file.
 *
 * <p>A blocked or slow writer can also block its process's writes to a few other fenced files,
 * because all paths share 64 in-process locks.
 *
 * <p>Each write replaces the file with a new one, which keeps its POSIX permissions and group, and
 * its owner if the writer may give files away. Access control lists are not copied, so set those on
 * the directory. If the writer is not in the file's group, the new file has the writer's group; the
 * write fails if that would change who can read the file.
 *
 * <p>On Windows, a power failure can undo the last writes, because Java cannot sync a directory
 * there. A write also fails there if a reader keeps the file open, or reopens it without a pause,
 * for about two seconds.
 *
 * <p>Thread-safe, even with several instances for one path. Writers within a process are serialized
 * before they open the lock file, because closing any of its channels releases the operating
 * system's lock. For the same reason, never open or copy {@code NAME.lock} in a process that writes
 * the file. Links to the directory are followed; links to the file are not. Where names ignore
 * case, as on macOS, use one spelling of the file's name within a process.
 *
 * <p>The header has no marker. Instead, every write leaves {@code NAME.lock}, and refuses an
 * existing file without it. To copy or restore a fenced file, take both files from another process,
 * or create an empty {@code NAME.lock} beside the copy.
 *
 * <p>Reads and writes also refuse a file that is shorter than eight bytes, starts with text, or
 * starts with a byte above 127. Eight bytes of text are also a token of 2^56 or more, so that check
 * has limits:
 *
 * <ul>
 *   <li>Binary data, text with control characters, and UTF-16 without a byte order mark usually
 *       pass if their first byte is below 128. A read then omits the first eight bytes. If such a
 *       file is put beside an existing {@code NAME.lock}, a write takes those bytes for a token.
 *   <li>A write with a token of 2^56 or more does not recognize text that starts with an ASCII
 *       character. Neither does a read if the eight bytes are not UTF-8, or if {@code NAME.lock}
 *       exists.
 *   <li>If your own token of 2^56 or more looks like UTF-8 text, a read needs {@code NAME.lock}.
 *   <li>If such a token looks like text in any encoding, a stale token below 2^56 is rejected with
 *       an {@link IOException} instead of a {@link StaleTokenException}.
 * </ul>
 *
 * <p>Tokens of the embedded store stay below 2^54, also with a floor or after a restore. Those of
 * Kubernetes stay below 2^31, and those of etcd count its writes.
 */
public final class FencedFile {

  /**
   * In-process locks, striped by path. Needed because closing a channel drops all of the process's
   * locks on that file.
   */
  private static final List<Lock> WRITING =
      Stream.<Lock>generate(ReentrantLock::new).limit(64).toList();

  private final Path file;

  /**
   * Creates a fenced view of a file.
   *
   * @param file need not exist, but its directory must
   */
  public FencedFile(Path file) {
    this.file = requireNonNull(file, "file").toAbsolutePath().normalize();
  }

  /**
   * Returns the data that was written last; empty before the first write.
   *
   * <p>A read fences nothing: a former holder can still write afterwards. If you will act on the
   * data, use {@link #update}, or first store your token with {@code update(token, data -> data)}.
   * That call creates a missing file, whose data is then an empty array.
   *
   * @throws IOException if the file cannot be read, or has no header
   */
  public Optional<byte[]> read() throws IOException {
    Optional<FencedContent> content = content();
    // A caller's own token can look like text, but every release creates the lock file first.
    if (content.filter(FencedContent::startsWithUtf8Text).isPresent() && !hasLockFile()) {
      throw startsWithText("create the empty file " + beside(".lock"));
    }
    return content.map(FencedContent::data);
  }

  /**
   * Replaces the data unless the file has a greater token.
   *
   * @throws StaleTokenException if the file has a greater token; nothing is written
   * @throws IllegalArgumentException if the token is not positive
   * @throws IOException if the file exists without its header or {@code NAME.lock}, or the write
   *     fails; readers see either the old or the new data
   */
  public void write(long token, byte[] data) throws IOException {
    update(token, _ -> data);
  }

  /**
   * Like {@link #write}, but computes the data from the current data, with no write in between. A
   * {@link #read} followed by a write could lose what a former holder wrote meanwhile.
   *
   * @param change gets an empty array before the first write. It blocks other writers while it
   *     runs, and must not write a fenced file itself. If it throws, nothing is written
   */
  public void update(long token, UnaryOperator<byte[]> change) throws IOException {
    Tokens.requireValid(token);
    refuseForeignFile(token);
    Lock writing = writing();
    writing.lock();
    try (FileChannel lockFile = FileChannel.open(beside(".lock"), CREATE, WRITE)) {
      WriterLock.acquire(lockFile);
      Optional<FencedContent> content = contentForWriter(token);
      Tokens.refuseStale(token, content.map(FencedContent::token).orElse(Tokens.NONE));
      byte[] data = change.apply(content.map(FencedContent::data).orElse(new byte[0]));
      replace(FencedContent.encode(token, data));
    } finally {
      writing.unlock();
    }
  }

  /** Runs before the lock file is created, which marks the file as fenced. */
  private void refuseForeignFile(long token) throws IOException {
    // In this order, because a concurrent first write creates the lock file before the file.
    if (!Files.notExists(file) && !hasLockFile() && contentForWriter(token).isPresent()) {
      throw new IOException(
          "file has no lock file, so its first eight bytes may be data instead of a fencing token: %s; move it away, and write its data through FencedFile. If it is a copy of a fenced file, create the empty file %s"
              .formatted(file, beside(".lock")));
    }
  }

  private Lock writing() throws IOException {
    Path folder =
        requireNonNull(file.getParent(), "the file must have a parent directory").toRealPath();
    Path real = folder.resolve(requireNonNull(file.getFileName()));
    return WRITING.get(Math.floorMod(real.hashCode(), WRITING.size()));
  }

  /**
   * Reads the file. A header that looks like text counts as a token only for a writer whose own
   * token is large.
   */
  private Optional<FencedContent> contentForWriter(long token) throws IOException {
    Optional<FencedContent> content = content();
    if (token < FencedContent.LARGE_TOKEN
        && content.filter(FencedContent::startsWithText).isPresent()) {
      throw startsWithText("token " + token + " is stale");
    }
    return content;
  }

  /** Reads the file, and rejects content that no token can produce. */
  private Optional<FencedContent> content() throws IOException {
    try {
      byte[] all = PlatformFiles.CURRENT.read(file);
      if (all.length < Long.BYTES) {
        throw new IOException(noHeader("is too short"));
      }
      FencedContent content = new FencedContent(all);
      if (content.token() < Tokens.NONE) {
        throw new IOException(noHeader("starts with other data"));
      }
      return Optional.of(content);
    } catch (NoSuchFileException unwritten) {
      return Optional.empty();
    }
  }

  private boolean hasLockFile() {
    return Files.exists(beside(".lock"));
  }

  private IOException startsWithText(String ifOwn) {
    return new IOException(
        "%s. If FencedFile did write it, with a token of 2^56 or more, keep it: %s"
            .formatted(noHeader("starts with text"), ifOwn));
  }

  private String noHeader(String cause) {
    return "file %s, it has no fencing token header: %s; move it away, and write its data through FencedFile"
        .formatted(cause, file);
  }

  private void replace(ByteBuffer content) throws IOException {
    Path next = beside(".new");
    try (FileChannel out = StagedFile.create(next, file)) {
      while (content.hasRemaining()) {
        out.write(content);
      }
      out.force(true);
    }
    PlatformFiles.CURRENT.rename(next, file);
    // Sync the directory, or a power failure could restore the old file with its smaller token.
    PlatformFiles.CURRENT.force(file.resolveSibling("."));
  }

  private Path beside(String suffix) {
    return file.resolveSibling(file.getFileName() + suffix);
  }
}
