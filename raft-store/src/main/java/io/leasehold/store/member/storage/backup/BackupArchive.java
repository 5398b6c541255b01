package io.leasehold.store.member.storage.backup;

import io.leasehold.internal.platform.PlatformFiles;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.CRC32;
import java.util.zip.CheckedInputStream;
import java.util.zip.Deflater;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import java.util.zip.ZipOutputStream;
import org.apache.ratis.thirdparty.com.google.common.io.ByteStreams;

/** The ZIP layout of a backup: the manifest, then the files of a table under {@code table/}. */
public final class BackupArchive implements AutoCloseable {

  private static final String TABLE = "table/";
  private static final Pattern TABLE_FILE =
      Pattern.compile(TABLE + "[A-Za-z0-9][A-Za-z0-9._-]{0,99}");
  private static final int FILES_MAX = 10_000;
  private static final int DIRECTORY_BYTES_MAX = 4 << 20;

  /** Covers the end record, and the comment of up to 64 KiB that may follow it. */
  private static final int END_SEARCH_BYTES = 65 << 10;

  /** Table files are already compressed, so a real backup expands far less. */
  private static final int EXPANSION_MAX = 200;

  private final ZipFile zip;
  private final long unpackedBytesMax;

  public BackupArchive(Path file) throws IOException {
    if (!Files.isRegularFile(file)) {
      throw new IOException("there is no file " + file);
    }
    unpackedBytesMax = Files.size(file) * EXPANSION_MAX;
    requireSmallDirectory(file);
    zip = new ZipFile(file.toFile());
  }

  /**
   * Checks the archive's end record, because {@link ZipFile} reads the whole directory into the
   * heap. ZIP64 sets each field that it replaces to the maximum, which exceeds the limits.
   */
  private static void requireSmallDirectory(Path file) throws IOException {
    ByteBuffer tail;
    try (InputStream in = Files.newInputStream(file)) {
      in.skipNBytes(Math.max(0, Files.size(file) - END_SEARCH_BYTES));
      tail = ByteBuffer.wrap(in.readNBytes(END_SEARCH_BYTES)).order(ByteOrder.LITTLE_ENDIAN);
    }
    for (int end = tail.limit() - ZipFile.ENDHDR; end >= 0; end--) {
      if (tail.getInt(end) == ZipFile.ENDSIG) {
        if (tail.getChar(end + ZipFile.ENDTOT) > FILES_MAX
            || Integer.toUnsignedLong(tail.getInt(end + ZipFile.ENDSIZ)) > DIRECTORY_BYTES_MAX) {
          throw tooManyFiles();
        }
        if (end + ZipFile.ENDHDR + tail.getChar(end + ZipFile.ENDCOM) == tail.limit()) {
          return; // ZipFile looks no further either.
        }
      }
    }
  }

  private static IOException tooManyFiles() {
    return new IOException(
        "the archive exceeds the limit of %s files, or of %s MiB for their list"
            .formatted(FILES_MAX, DIRECTORY_BYTES_MAX >> 20));
  }

  static void write(Path file, BackupManifest manifest, Path table) throws IOException {
    try (OutputStream out = Files.newOutputStream(file);
        ZipOutputStream zip = new ZipOutputStream(out);
        Stream<Path> files = Files.list(table)) {
      zip.setLevel(Deflater.BEST_SPEED);
      zip.putNextEntry(new ZipEntry(BackupManifest.FILE));
      zip.write(manifest.encode());
      for (Path each : files.sorted().toList()) {
        zip.putNextEntry(new ZipEntry(TABLE + each.getFileName()));
        Files.copy(each, zip);
      }
    }
    PlatformFiles.CURRENT.force(file);
  }

  public BackupManifest manifest() throws IOException {
    ZipEntry entry =
        entries().stream()
            .filter(BackupArchive::isManifest)
            .findFirst()
            .orElseThrow(() -> new IOException("the archive has no " + BackupManifest.FILE));
    if (entry.getSize() > BackupManifest.BYTES_MAX) {
      throw new IOException(
          BackupManifest.FILE + " exceeds the limit of " + BackupManifest.BYTES_MAX + " bytes");
    }
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    copy(entry, bytes);
    return BackupManifest.decode(bytes.toByteArray());
  }

  void unpack(Path table) throws IOException {
    Files.createDirectories(table);
    for (ZipEntry entry : entries()) {
      if (!isManifest(entry)) {
        Path target = table.resolve(entry.getName().substring(TABLE.length()));
        try (OutputStream out = Files.newOutputStream(target, StandardOpenOption.CREATE_NEW)) {
          copy(entry, out);
        }
        PlatformFiles.CURRENT.force(target);
      }
    }
    PlatformFiles.CURRENT.force(table);
  }

  /** Lists the entries after checking their number, names and declared sizes. */
  private List<ZipEntry> entries() throws IOException {
    if (zip.size() > FILES_MAX) {
      throw tooManyFiles();
    }
    List<ZipEntry> entries;
    try {
      entries = new ArrayList<>(Collections.list(zip.entries()));
    } catch (IllegalArgumentException e) {
      throw new IOException("the archive has a file name or comment that is not UTF-8", e);
    }
    long remaining = unpackedBytesMax;
    for (ZipEntry entry : entries) {
      if (!isManifest(entry) && !TABLE_FILE.matcher(entry.getName()).matches()) {
        throw new IOException("the archive has a file that does not belong in a backup");
      }
      if (entry.getSize() < 0 || entry.getSize() > remaining) {
        throw new IOException("the archive expands to over " + EXPANSION_MAX + " times its size");
      }
      remaining -= entry.getSize();
    }
    return entries;
  }

  private static boolean isManifest(ZipEntry entry) {
    return entry.getName().equals(BackupManifest.FILE);
  }

  /** {@link ZipFile} enforces neither the declared size nor the checksum. */
  private void copy(ZipEntry entry, OutputStream out) throws IOException {
    CRC32 checksum = new CRC32();
    try (InputStream in = new CheckedInputStream(zip.getInputStream(entry), checksum)) {
      ByteStreams.limit(in, entry.getSize()).transferTo(out);
      if (in.read() >= 0 || checksum.getValue() != entry.getCrc()) {
        throw new IOException(entry.getName() + " is damaged: wrong size or checksum");
      }
    }
  }

  @Override
  public void close() throws IOException {
    zip.close();
  }
}
