package io.leasehold.store.tls;

import io.leasehold.store.TlsFiles;
import java.nio.file.Path;
import java.util.Collections;
import java.util.Map;
import java.util.Optional;
import java.util.WeakHashMap;

/**
 * The sources of TLS files that are temporary copies, such as those of a Spring SSL bundle. {@link
 * TlsFiles} carries only paths, so the source is looked up by path. An entry lasts while the
 * registered {@link Path} is reachable. Thread-safe, and does no I/O.
 */
public final class CopiedFiles {

  private static final Map<Path, Source> SOURCES = Collections.synchronizedMap(new WeakHashMap<>());

  private record Source(String name, Optional<String> failure) {}

  private CopiedFiles() {}

  /**
   * Records the state of a copy.
   *
   * @param source replaces the path in messages about the content
   * @param failure why the source's latest update was not copied; empty if the copy is current
   */
  public static void record(Path copy, String source, Optional<String> failure) {
    SOURCES.put(copy, new Source(source, failure));
  }

  /** Names a file as its user knows it. */
  static String describe(Path file) {
    Source source = SOURCES.get(file);
    return source == null ? file.toString() : source.name();
  }

  /** Returns why the files lack the latest update of their source. */
  static Optional<String> failure(TlsFiles files) {
    return Optional.ofNullable(SOURCES.get(files.key())).flatMap(Source::failure);
  }
}
