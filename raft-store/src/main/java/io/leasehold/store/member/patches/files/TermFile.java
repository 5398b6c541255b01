package io.leasehold.store.member.patches.files;

import io.leasehold.internal.platform.PlatformFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * {@code node.term}: the member's term while its vote file is empty or stale. The file is
 * preallocated and overwritten in place, so it can be written on a full disk. Not thread-safe.
 */
public final class TermFile {

  public static final String FILE = "node.term";

  private static final int BYTES = 25;
  private static final Pattern WRITTEN = Pattern.compile("(lost|late)=0([0-9]{18});");

  private final Path file;

  private TermFile(Path file) {
    this.file = file;
  }

  /** Opens the file, creating it if necessary. */
  public static TermFile open(Path root) throws IOException {
    TermFile note = new TermFile(root.resolve(FILE));
    if (!Files.exists(note.file)) {
      note.write(Noted.NOTHING);
      PlatformFiles.CURRENT.force(root);
    }
    return note;
  }

  /**
   * The file's content.
   *
   * @param term 0 if none is recorded
   * @param lost whether the vote file was empty rather than stale
   */
  public record Noted(long term, boolean lost) {

    static final Noted NOTHING = new Noted(0, false);
  }

  /** Returns the content, or {@link Noted#NOTHING} if it is malformed. */
  public Noted read() throws IOException {
    if (Files.size(file) > BYTES) {
      return Noted.NOTHING;
    }
    String written = new String(Files.readAllBytes(file), StandardCharsets.ISO_8859_1);
    Matcher matcher = WRITTEN.matcher(written);
    return matcher.matches()
        ? new Noted(Long.parseLong(matcher.group(2)), matcher.group(1).equals("lost"))
        : Noted.NOTHING;
  }

  /** Writes and syncs the file. */
  public void write(Noted noted) throws IOException {
    String written =
        String.format(Locale.ROOT, "%s=%019d;", noted.lost ? "lost" : "late", noted.term);
    ByteBuffer bytes = ByteBuffer.wrap(written.getBytes(StandardCharsets.ISO_8859_1));
    try (FileChannel out =
        FileChannel.open(file, StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
      while (bytes.hasRemaining()) {
        out.write(bytes);
      }
      out.truncate(BYTES);
      out.force(true);
    }
  }
}
