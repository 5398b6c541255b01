package io.leasehold.harness.process;

import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * Builds the command that runs a main class in a new process, with this process's JDK and class
 * path. If the build left a class data archive next to the jar ({@link Rehearsal}), classes load in
 * two thirds of the time.
 */
public final class Program {

  /** The system property that overrides the class path of child processes. */
  private static final String CLASS_PATH = "leasehold.class.path";

  private Program() {}

  /** The command up to, not including, the program's arguments. */
  public static List<String> command(List<String> jvmOptions, Class<?> program) {
    return command(jvmOptions, program, Optional.empty());
  }

  /**
   * As {@link #command(List, Class)}, but runs a jar if one is given. Its manifest then names the
   * main class, which differs between releases.
   */
  public static List<String> command(
      List<String> jvmOptions, Class<?> program, Optional<Path> jar) {
    List<Path> classes =
        jar.map(file -> List.of(file.toAbsolutePath())).orElseGet(Program::classPath);
    List<String> command = new ArrayList<>();
    command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    // Otherwise Java warns on stderr about Netty and RocksDB.
    command.add("--enable-native-access=ALL-UNNAMED");
    command.add("--sun-misc-unsafe-memory-access=allow");
    archive(classes)
        .ifPresent(archive ->
            command.addAll(
                List.of(
                    "-XX:SharedArchiveFile=" + archive,
                    // A mismatched archive is harmless, so suppress its warnings.
                    "-Xlog:cds=off",
                    "-Xlog:cds+dynamic=off")));
    command.addAll(jvmOptions);
    command.add(jar.isPresent() ? "-jar" : "-cp");
    command.add(
        classes.stream().map(Path::toString).collect(Collectors.joining(File.pathSeparator)));
    if (jar.isEmpty()) {
      command.add(program.getName());
    }
    return command;
  }

  private static List<Path> classPath() {
    String text = System.getProperty(CLASS_PATH, System.getProperty("java.class.path"));
    return Arrays.stream(text.split(File.pathSeparator))
        .map(part -> Path.of(part).toAbsolutePath())
        .toList();
  }

  /** Returns the class data archive for this jar and JVM version, if there is one. */
  private static Optional<Path> archive(List<Path> classes) {
    if (classes.size() != 1) {
      return Optional.empty();
    }
    String name =
        classes.getFirst().getFileName() + "." + System.getProperty("java.vm.version") + ".jsa";
    return Optional.of(classes.getFirst().resolveSibling(name)).filter(Files::isRegularFile);
  }
}
