package io.leasehold.store.directory;

import io.leasehold.concurrent.Threads;
import io.leasehold.platform.PlatformFiles;
import io.leasehold.store.logging.QueuedLogger;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * {@code node.formats}: the entry formats that other members read, by peer id, for a restart while
 * one of them is down. A missing or damaged file only delays the use of a newer format.
 * Thread-safe.
 */
public final class FormatsFile {

  private static final QueuedLogger LOG = QueuedLogger.of(FormatsFile.class);
  private static final int BYTES_MAX = 64 << 10;

  private final Path file;
  private final String node;
  private volatile Map<String, Integer> saved;
  private @Nullable Thread writer;
  private boolean closed;

  public FormatsFile(Path root, String node) {
    this.file = root.resolve("node.formats");
    this.node = node;
    this.saved = Files.isRegularFile(file) ? read(file) : Map.of();
  }

  private static Map<String, Integer> read(Path file) {
    Map<String, Integer> formats = new HashMap<>();
    try (InputStream in = Files.newInputStream(file)) {
      new String(in.readNBytes(BYTES_MAX), StandardCharsets.UTF_8)
          .lines()
          .filter(line -> line.matches("[1-9][0-9]? .+"))
          .map(line -> line.split(" ", 2))
          .forEach(parts -> formats.put(parts[1], Integer.parseInt(parts[0])));
    } catch (IOException e) {
      LOG.debug("Cannot read {}; the members will be polled", file, e);
    }
    return Map.copyOf(formats);
  }

  public Map<String, Integer> saved() {
    return saved;
  }

  /**
   * Writes a change on a separate thread, because the disk may stall. Does nothing during a write,
   * so call it periodically.
   */
  public synchronized void save(Map<String, Integer> formats) {
    if (!closed && !formats.equals(saved) && (writer == null || !writer.isAlive())) {
      writer = Threads.named("leasehold-" + node + "-formats", () -> write(formats));
      boolean unused = Threads.tryStart(writer);
    }
  }

  private void write(Map<String, Integer> formats) {
    try {
      PlatformFiles.CURRENT.replace(
          file,
          formats.entrySet().stream()
              .map(each -> each.getValue() + " " + each.getKey())
              .sorted()
              .toList());
      saved = formats;
    } catch (IOException e) {
      LOG.debug("Cannot write {}; retrying", file, e);
    }
  }

  /** Stops saving and waits briefly for a pending write. */
  public synchronized void close() {
    if (!closed && writer != null) {
      try {
        writer.join(1_000);
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
      }
    }
    closed = true;
  }
}
