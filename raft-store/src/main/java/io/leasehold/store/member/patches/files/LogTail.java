package io.leasehold.store.member.patches.files;

import io.leasehold.internal.platform.PlatformFiles;
import io.leasehold.store.logging.QueuedLogger;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import java.util.zip.CRC32C;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.thirdparty.com.google.protobuf.InvalidProtocolBufferException;

/**
 * Inspects and repairs the end of a Raft log. After a power failure, any subset of the unsynced
 * sectors may be on disk. These entries were never acknowledged and can be truncated, but Ratis
 * treats holes as corruption.
 *
 * <p>Torn writes are detected as in etcd (wal/decoder.go, isTornEntry): segments are preallocated,
 * so an unwritten sector is all zeros. An invalid entry is corrupt instead if all its sectors are
 * present, with valid entries after it or a single flipped bit in its length. A corrupt log is left
 * unchanged and rejected. A sector that the disk lost later is also all zeros; {@code
 * AppliedIndexFile} detects that case.
 *
 * <p>Segment format: an 8-byte header; per entry a varint length, the bytes and the CRC32C of both;
 * then zeros.
 */
public final class LogTail {

  /** The last index of a corrupt log, which Ratis is going to reject. */
  public static final long UNKNOWN_END = Long.MAX_VALUE;

  private static final QueuedLogger LOG = QueuedLogger.of(LogTail.class);

  private static final int HEADER_BYTES = 8;
  private static final int CHECKSUM_BYTES = 4;
  private static final int SECTOR_BYTES = 512;
  private static final int LENGTH_BYTES_MAX = 5;
  private static final int ENTRY_BYTES_MAX = 16 << 20;
  private static final int SEGMENT_BYTES_MAX = 4 * ENTRY_BYTES_MAX;
  private static final long SEARCH_BYTES_MAX = 8L << 30;
  private static final int NOT_FOUND = -1;
  private static final int ABANDONED = -2;
  private static final int TERM_TAG = LogEntryProto.TERM_FIELD_NUMBER << 3;

  private final byte[] bytes;

  private LogTail(byte[] bytes) {
    this.bytes = bytes;
  }

  static LogTail read(Path segment) throws IOException {
    if (Files.size(segment) > SEGMENT_BYTES_MAX) {
      throw new IOException(
          segment + " exceeds the limit of " + SEGMENT_BYTES_MAX + " bytes for a log segment");
    }
    return new LogTail(Files.readAllBytes(segment));
  }

  /**
   * Truncates torn writes in open segments and syncs the rest. Ratis assumes that everything it
   * reads is durable, but the previous process or its disk may have failed before the sync.
   */
  public static void repair(Path groupFolder) throws IOException {
    for (LogSegment segment : LogSegment.list(groupFolder)) {
      if (segment.isOpen()) {
        LogTail tail = read(segment.file());
        OptionalLong torn = tail.tornAt();
        if (torn.isPresent()) {
          truncate(segment.file(), torn.getAsLong());
        }
        tail.writeAgain(segment.file());
        PlatformFiles.CURRENT.force(segment.file().resolveSibling("."));
      }
    }
  }

  /** Deletes the whole log. */
  public static void delete(Path groupFolder) throws IOException {
    for (LogSegment segment : LogSegment.list(groupFolder)) {
      PlatformFiles.CURRENT.delete(segment.file());
      PlatformFiles.CURRENT.force(segment.file().resolveSibling("."));
    }
  }

  /** Returns the first retained index; empty if there is no log. */
  public static OptionalLong firstIndex(Path groupFolder) throws IOException {
    return LogSegment.list(groupFolder).stream().mapToLong(LogSegment::first).min();
  }

  /** Returns the last index, or {@link #UNKNOWN_END}; empty if there is no entry. */
  public static OptionalLong lastIndex(Path groupFolder) throws IOException {
    long last = -1;
    for (LogSegment segment : LogSegment.list(groupFolder)) {
      last =
          Math.max(
              last,
              segment.isOpen()
                  ? read(segment.file()).lastIndex(segment.first())
                  : segment.last().getAsLong());
    }
    return last < 0 ? OptionalLong.empty() : OptionalLong.of(last);
  }

  /**
   * Returns the last valid entry that follows the snapshot without a gap. Reads closed segments
   * too, since Ratis accepts one that is shorter than its name says.
   *
   * @param snapshotIndex -1 without a snapshot, to begin at the first segment
   */
  public static long contiguousEnd(Path groupFolder, long snapshotIndex) throws IOException {
    long last = snapshotIndex;
    for (LogSegment segment : segmentsAfter(groupFolder, snapshotIndex)) {
      if (last >= 0 && segment.first() - 1 > last) {
        break;
      }
      LogTail tail = read(segment.file());
      last = Math.max(last, segment.first() + tail.entryStarts().count() - 1);
    }
    return last;
  }

  /** Returns the segments that may have entries beyond an index, oldest first. */
  static List<LogSegment> segmentsAfter(Path groupFolder, long index) throws IOException {
    return LogSegment.list(groupFolder).stream()
        .filter(segment -> segment.last().orElse(UNKNOWN_END) > index)
        .sorted(Comparator.comparingLong(LogSegment::first))
        .toList();
  }

  /** Returns the term of the last entry that can be read; 0 when there is none. */
  public static long lastTerm(Path groupFolder) throws IOException {
    for (LogSegment segment : LogSegment.list(groupFolder)) {
      long term = read(segment.file()).lastTerm();
      if (term > 0) {
        return term;
      }
    }
    return 0;
  }

  /** Returns the offsets of the entries before the first one that fails its checksum. */
  private IntStream entryStarts() {
    return IntStream.iterate(
        HEADER_BYTES, at -> at < bytes.length && endOfEntry(at) > at, this::endOfEntry);
  }

  /** Returns the entries that pass their checksums, including those after damage. */
  Stream<LogEntryProto> intactEntries() {
    return intactStarts().mapToObj(this::entryAt).flatMap(Optional::stream);
  }

  /** Whether anything but zeros follows the last intact entry. */
  boolean endsInDamage() {
    return !isZero(endOfLast(intactStarts()), bytes.length);
  }

  private IntStream intactStarts() {
    return IntStream.iterate(
        nextValidEntry(HEADER_BYTES), at -> at >= 0, at -> nextValidEntry(endOfEntry(at)));
  }

  private int endOfLast(IntStream starts) {
    return starts.max().stream().map(this::endOfEntry).findAny().orElse(HEADER_BYTES);
  }

  private Optional<LogEntryProto> entryAt(int position) {
    try {
      return Optional.of(
          LogEntryProto.parser()
              .parseDelimitedFrom(
                  new ByteArrayInputStream(bytes, position, bytes.length - position)));
    } catch (InvalidProtocolBufferException _) {
      return Optional.empty();
    }
  }

  private long lastTerm() {
    OptionalInt last = entryStarts().max();
    return last.isEmpty() ? 0 : entryAt(last.getAsInt()).map(LogEntryProto::getTerm).orElse(0L);
  }

  private long lastIndex(long first) {
    return brokenAt().isPresent() ? UNKNOWN_END : first + entryStarts().count() - 1;
  }

  /** Returns the offset after the valid entries, unless only zeros follow them. */
  private OptionalInt brokenAt() {
    int end = endOfLast(entryStarts());
    return isZero(end, bytes.length) ? OptionalInt.empty() : OptionalInt.of(end);
  }

  private static void truncate(Path file, long length) throws IOException {
    LOG.warn(
        "{} ends with a torn write, probably from a crash; truncating it at byte {}", file, length);
    try (RandomAccessFile access = new RandomAccessFile(file.toFile(), "rw")) {
      access.setLength(length);
      access.getFD().sync();
    }
  }

  /** A sync alone is not enough: the kernel marks pages clean after a failed write-back. */
  private void writeAgain(Path file) throws IOException {
    try (RandomAccessFile access = new RandomAccessFile(file.toFile(), "rw")) {
      access.write(bytes, 0, (int) Math.min(bytes.length, access.length()));
      access.getFD().sync();
    }
  }

  /** Returns the offset of the first torn entry; empty if the log is intact or corrupt. */
  private OptionalLong tornAt() {
    return brokenAt().stream().filter(this::isTorn).asLongStream().findAny();
  }

  /** Returns where the entry ends; the position itself if only zeros follow; -1 if it is broken. */
  private int endOfEntry(int position) {
    if (bytes[position] == 0) {
      return isZero(position, bytes.length) ? position : -1;
    }
    int length = 0;
    int dataStart = position;
    for (int shift = 0; ; shift += 7) {
      if (dataStart >= bytes.length || shift > 28) {
        return -1;
      }
      byte next = bytes[dataStart++];
      length |= (next & 0x7f) << shift;
      if (next >= 0) {
        break;
      }
    }
    long end = (long) dataStart + length + CHECKSUM_BYTES;
    if (length <= 0 || length > ENTRY_BYTES_MAX || end > bytes.length) {
      return -1;
    }
    CRC32C checksum = new CRC32C();
    checksum.update(bytes, position, dataStart + length - position);
    int written = ByteBuffer.wrap(bytes).getInt(dataStart + length);
    return written == (int) checksum.getValue() ? (int) end : -1;
  }

  /** Whether a sector from here on was never written although something after it was. */
  private boolean isTorn(int position) {
    int lastWritten = bytes.length - 1;
    while (lastWritten > position && bytes[lastWritten] == 0) {
      lastWritten--;
    }
    int start = position;
    while (start <= lastWritten) {
      int end = Math.min((start / SECTOR_BYTES + 1) * SECTOR_BYTES, bytes.length);
      if (isZero(start, end)) {
        return true;
      }
      start = end;
    }
    // There is no hole, so only the end of the entry can be missing.
    return isCutShort(position, lastWritten)
        && !hasValidEntryAfter(position)
        && !isValidAfterOneBitFlip(position);
  }

  /** Whether the entry extends into a sector that was never written. */
  private boolean isCutShort(int position, int lastWritten) {
    int end = (lastWritten / SECTOR_BYTES + 1) * SECTOR_BYTES;
    return end < claimedEnd(position);
  }

  /**
   * Whether a valid entry follows the invalid one at this position, which shows that the invalid
   * one was written completely. If the search is abandoned, the log counts as corrupt and is left
   * unchanged.
   */
  private boolean hasValidEntryAfter(int position) {
    return nextValidEntry(position + 1) != NOT_FOUND;
  }

  /**
   * Returns the offset of the first valid entry from a position on, or {@link #NOT_FOUND}. The
   * search takes quadratic time on corrupt data, so beyond a budget it returns {@link #ABANDONED}.
   */
  private int nextValidEntry(int position) {
    long budget = SEARCH_BYTES_MAX;
    for (int start = position; start < bytes.length; start++) {
      long end = claimedEnd(start);
      if (bytes[start] != 0 && end > start && end <= bytes.length && hasTermTag(start)) {
        budget -= end - start;
        if (budget < 0) {
          return ABANDONED;
        } else if (endOfEntry(start) > start) {
          return start;
        }
      }
    }
    return NOT_FOUND;
  }

  /** Whether the length at this offset is followed by the first field of a log entry. */
  private boolean hasTermTag(int position) {
    int at = position;
    while (bytes[at] < 0) {
      at++;
    }
    return bytes[at + 1] == TERM_TAG;
  }

  /** Whether flipping one bit of the length makes the entry valid. */
  private boolean isValidAfterOneBitFlip(int position) {
    int end = Math.min(position + LENGTH_BYTES_MAX, bytes.length);
    for (int bit = position * Byte.SIZE; bit < end * Byte.SIZE; bit++) {
      flip(bit);
      boolean whole = endOfEntry(position) > position;
      flip(bit);
      if (whole) {
        return true;
      }
    }
    return false;
  }

  private void flip(int bit) {
    bytes[bit / Byte.SIZE] ^= (byte) (1 << bit % Byte.SIZE);
  }

  private long claimedEnd(int position) {
    long length = 0;
    int at = position;
    for (int shift = 0; at < bytes.length && shift <= 28; shift += 7) {
      byte next = bytes[at++];
      length |= (long) (next & 0x7f) << shift;
      if (next >= 0) {
        return length > ENTRY_BYTES_MAX ? position : at + length + CHECKSUM_BYTES;
      }
    }
    return position;
  }

  private boolean isZero(int from, int to) {
    for (int i = from; i < to; i++) {
      if (bytes[i] != 0) {
        return false;
      }
    }
    return true;
  }
}
