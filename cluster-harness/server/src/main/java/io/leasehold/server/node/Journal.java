package io.leasehold.server.node;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Adds the priority prefixes of sd-daemon(3) to text for systemd's journal. Immutable. */
public final class Journal {

  private static final int ERROR = 3;
  private static final int WARNING = 4;
  private static final Pattern LINE_START =
      Pattern.compile("^", Pattern.MULTILINE | Pattern.UNIX_LINES);

  private final boolean connected;

  private Journal(boolean connected) {
    this.connected = connected;
  }

  /** Returns an instance that leaves text unchanged unless stderr is the journal. */
  public static Journal ofStderr() {
    return of(System.getenv("JOURNAL_STREAM"), Path.of("/proc/self/fd/2"));
  }

  /** Compares device and inode, because a process with redirected output inherits the variable. */
  static Journal of(@Nullable String journalStream, Path output) {
    if (journalStream == null) {
      return new Journal(false);
    }
    try {
      String stream =
          Files.getAttribute(output, "unix:dev") + ":" + Files.getAttribute(output, "unix:ino");
      return new Journal(stream.equals(journalStream));
    } catch (IOException | UnsupportedOperationException _) {
      return new Journal(false);
    }
  }

  /** Marks each line as an error. */
  public String error(String text) {
    return withPriority(ERROR, text);
  }

  /** Marks each line as a warning. */
  public String warning(String text) {
    return withPriority(WARNING, text);
  }

  /** Marks each line, because the journal stores each as an entry of its own. */
  String withPriority(int priority, String text) {
    return connected ? LINE_START.matcher(text).replaceAll("<" + priority + ">") : text;
  }
}
