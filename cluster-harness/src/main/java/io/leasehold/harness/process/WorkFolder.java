package io.leasehold.harness.process;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.stream.Stream;

/** A folder for a time, which is removed with all that is in it when it is closed. */
public record WorkFolder(Path path) implements AutoCloseable {

  /** Makes one among the temporary files, named after what it is for. */
  public static WorkFolder create(String purpose) {
    return createIn(Path.of(System.getProperty("java.io.tmpdir")), purpose);
  }

  /** Makes one inside another folder. */
  public static WorkFolder createIn(Path parent, String purpose) {
    try {
      return new WorkFolder(Files.createTempDirectory(parent, "leasehold-" + purpose + "-"));
    } catch (IOException e) {
      throw new UncheckedIOException("cannot create a directory in " + parent, e);
    }
  }

  /** Removes it, but for what somebody still writes into it. */
  @Override
  public void close() {
    try {
      remove(path);
    } catch (UncheckedIOException e) {
      // What is left is where such things are, and harms nobody.
    }
  }

  /** Deletes a folder and all that is in it. */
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
