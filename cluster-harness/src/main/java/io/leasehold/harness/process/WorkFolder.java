package io.leasehold.harness.process;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.stream.Stream;

/** A temporary directory that is deleted recursively on close. */
public record WorkFolder(Path path) implements AutoCloseable {

  /** Creates a directory, named after its purpose, in the system's temporary directory. */
  public static WorkFolder create(String purpose) {
    return createIn(Path.of(System.getProperty("java.io.tmpdir")), purpose);
  }

  /** Creates a directory, named after its purpose, in {@code parent}. */
  public static WorkFolder createIn(Path parent, String purpose) {
    try {
      return new WorkFolder(Files.createTempDirectory(parent, "leasehold-" + purpose + "-"));
    } catch (IOException e) {
      throw new UncheckedIOException("cannot create a directory in " + parent, e);
    }
  }

  /** Deletes the directory. Files may remain if a process is still writing to it. */
  @Override
  public void close() {
    try {
      remove(path);
    } catch (UncheckedIOException _) {
      // Leftover temporary files are harmless.
    }
  }

  /** Deletes a directory recursively. */
  public static void remove(Path folder) {
    try (Stream<Path> files = Files.walk(folder)) {
      for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
        Files.deleteIfExists(file);
      }
    } catch (IOException e) {
      throw new UncheckedIOException("cannot remove " + folder, e);
    }
  }
}
