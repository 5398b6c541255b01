package io.leasehold.fencing;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.TRUNCATE_EXISTING;
import static java.nio.file.StandardOpenOption.WRITE;
import static java.util.Objects.requireNonNull;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * A file that stores its last writer's fencing token in an eight-byte header and rejects smaller
 * tokens. Writes are atomic, and durable on return. An existing text file has no such header, so
 * reads and writes fail with an {@link IOException} and leave it unchanged.
 *
 * <p>Each write locks the sibling file {@code NAME.lock} and stages its data in {@code NAME.new},
 * so the file system must support locks. A process that pauses during a write blocks other writers
 * until it resumes or dies.
 *
 * <p>Thread-safe, even with several instances for one path. Writers within a process are serialized
 * before they open the lock file, because closing any of its channels releases the operating
 * system's lock. Links to the directory are followed; links to the file are not.
 */
public final class FencedFile {

  /**
   * In-process locks, striped by path. Needed because closing a channel drops all of the process's
   * locks on that file.
   */
  private static final List<Lock> WRITING =
      Stream.<Lock>generate(ReentrantLock::new).limit(64).toList();

  /**
   * No token below this has a first byte that occurs in text. The providers' tokens are smaller.
   */
  private static final long LARGE_TOKEN = 1L << 56;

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
   * @throws IOException if the file cannot be read, or has no header
   */
  public Optional<byte[]> read() throws IOException {
    return content(true).map(FencedFile::withoutToken);
  }

  /**
   * Replaces the data unless the file has a greater token.
   *
   * @throws StaleTokenException if the file has a greater token; nothing is written
   * @throws IllegalArgumentException if the token is not positive
   * @throws IOException if the file has no header, or the write fails; readers see either the old
   *     or the new data
   */
  public void write(long token, byte[] data) throws IOException {
    update(token, unused -> data);
  }

  /**
   * Like {@link #write}, but computes the data from the current data, with no write in between. A
   * {@link #read} followed by a write could lose what a former holder wrote meanwhile.
   *
   * @param change gets an empty array before the first write. It blocks other writers while it
   *     runs, and must not write a fenced file itself. If it throws, nothing is written
   * @since release 5
   */
  public void update(long token, UnaryOperator<byte[]> change) throws IOException {
    Tokens.requireValid(token);
    boolean large = token >= LARGE_TOKEN;
    if (!Files.exists(beside(".lock"))) {
      // Check before creating the lock file, whose existence would make text pass as a header.
      var unused = content(large);
    }
    Lock writing = writing();
    writing.lock();
    try (FileChannel lockFile = FileChannel.open(beside(".lock"), CREATE, WRITE)) {
      WriterLock.acquire(lockFile);
      Optional<byte[]> content = content(large);
      Tokens.refuseStale(
          token, content.map(all -> ByteBuffer.wrap(all).getLong()).orElse(Tokens.NONE));
      byte[] data = change.apply(content.map(FencedFile::withoutToken).orElse(new byte[0]));
      replace(ByteBuffer.allocate(Long.BYTES + data.length).putLong(token).put(data).flip());
    } finally {
      writing.unlock();
    }
  }

  private Lock writing() throws IOException {
    Path folder =
        requireNonNull(file.getParent(), "the file must have a parent directory").toRealPath();
    Path real = folder.resolve(requireNonNull(file.getFileName()));
    return WRITING.get(Math.floorMod(real.hashCode(), WRITING.size()));
  }

  private static byte[] withoutToken(byte[] content) {
    return Arrays.copyOfRange(content, Long.BYTES, content.length);
  }

  /**
   * Reads the file, and checks that it has a header. The format has no marker, and a caller's own
   * large token can look like text. Every release creates the lock file before its first write, so
   * such a token counts only if that file exists.
   *
   * @param mayHaveLargeToken false if the caller's own token shows that its tokens are smaller
   */
  private Optional<byte[]> content(boolean mayHaveLargeToken) throws IOException {
    try {
      byte[] all = Files.readAllBytes(file);
      if (all.length < Long.BYTES) {
        throw noHeader("is too short");
      }
      if (ByteBuffer.wrap(all).getLong() < Tokens.NONE) {
        throw noHeader("starts with other data");
      }
      if (startsWithText(all) && !(mayHaveLargeToken && Files.exists(beside(".lock")))) {
        throw noHeader("starts with text");
      }
      return Optional.of(all);
    } catch (NoSuchFileException unwritten) {
      return Optional.empty();
    }
  }

  /** Whether the header has no ASCII control character, apart from tabs and line breaks. */
  private static boolean startsWithText(byte[] content) {
    return IntStream.range(0, Long.BYTES)
        .map(i -> Byte.toUnsignedInt(content[i]))
        .allMatch(c -> (c >= ' ' && c != 0x7F) || c == '\t' || c == '\n' || c == '\r');
  }

  private IOException noHeader(String cause) {
    return new IOException(
        "file %s, it has no fencing token header: %s; move it away, and write its data through FencedFile"
            .formatted(cause, file));
  }

  private void replace(ByteBuffer content) throws IOException {
    Path next = beside(".new");
    try (FileChannel out = FileChannel.open(next, CREATE, TRUNCATE_EXISTING, WRITE)) {
      while (content.hasRemaining()) {
        out.write(content);
      }
      out.force(true);
    }
    Files.move(next, file, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
    // Sync the directory, or a power failure could restore the old file with its smaller token.
    try (FileChannel folder = FileChannel.open(file.resolveSibling("."), READ)) {
      folder.force(true);
    }
  }

  private Path beside(String suffix) {
    return file.resolveSibling(file.getFileName() + suffix);
  }
}
