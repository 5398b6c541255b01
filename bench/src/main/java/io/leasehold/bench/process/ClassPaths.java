package io.leasehold.bench.process;

import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import java.util.stream.Stream;
import java.util.zip.ZipFile;

/** Class paths that select a build of Leasehold. */
public final class ClassPaths {

  public static final String OWN = System.getProperty("java.class.path");

  private ClassPaths() {}

  /** Returns the given entries, if any, followed by this JVM's class path. */
  public static String beforeOwn(String entries) {
    return entries.isEmpty() ? OWN : entries + File.pathSeparator + OWN;
  }

  /**
   * Returns the class path of an earlier release's jar with no other classes of this build than the
   * given ones. They are copied, without their nested classes, to a directory under {@code parent}.
   */
  public static String onRelease(Path jar, Path parent, Class<?>... types) throws IOException {
    Path classes = parent.resolve("classes");
    for (Class<?> type : types) {
      String name = type.getName().replace('.', '/') + ".class";
      Files.createDirectories(classes.resolve(name).getParent());
      try (InputStream in = Objects.requireNonNull(type.getResourceAsStream("/" + name))) {
        Files.copy(in, classes.resolve(name));
      }
    }
    return jar.toRealPath() + File.pathSeparator + classes;
  }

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
