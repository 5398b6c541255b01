package io.leasehold.bench.process;

import io.leasehold.harness.process.Program;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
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

  /** Returns a builder that runs the main class with the string form of each argument. */
  public static ProcessBuilder launcher(
      List<String> options, String classPath, Class<?> main, Object... arguments) {
    List<String> command = Program.command(options, main);
    // The command ends with this process' class path and the main class.
    command.set(command.size() - 2, classPath);
    Stream.of(arguments).forEach(argument -> command.add(argument.toString()));
    return new ProcessBuilder(command);
  }

  /**
   * Copies class files, without their nested classes, to a directory under {@code parent} and
   * returns it. This lets them run on another build with no other class of this one.
   */
  public static Path extract(Path parent, Class<?>... types) throws IOException {
    Path classes = parent.resolve("classes");
    for (Class<?> type : types) {
      String name = type.getName().replace('.', '/') + ".class";
      Files.createDirectories(classes.resolve(name).getParent());
      try (InputStream in = Objects.requireNonNull(type.getResourceAsStream("/" + name))) {
        Files.copy(in, classes.resolve(name));
      }
    }
    return classes;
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
