package io.leasehold.bench.process;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import java.util.zip.ZipFile;

/** Class paths that select a build of Leasehold. */
public final class ClassPaths {

  public static final String OWN = System.getProperty("java.class.path");

  private ClassPaths() {}

  /** Returns whether any entry contains classes of Leasehold. */
  public static boolean hasLeasehold(String classPath) {
    return Stream.of(classPath.split(File.pathSeparator)).anyMatch(ClassPaths::entryHasLeasehold);
  }

  private static boolean entryHasLeasehold(String entry) {
    try (var jar = new ZipFile(entry)) {
      return jar.getEntry("io/leasehold/") != null;
    } catch (IOException notAJar) {
      return Files.isDirectory(Path.of(entry, "io", "leasehold"));
    }
  }
}
