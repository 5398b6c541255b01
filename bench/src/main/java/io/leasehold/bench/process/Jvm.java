package io.leasehold.bench.process;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Launches JVMs from the Java installation that runs this process. */
public final class Jvm {

  public static final String EXECUTABLE =
      Path.of(System.getProperty("java.home"), "bin", "java").toString();

  private Jvm() {}

  /** Returns a builder that runs the main class with the string form of each argument. */
  public static ProcessBuilder launcher(
      List<String> options, String classPath, Class<?> main, Object... arguments) {
    List<String> command = new ArrayList<>(List.of(EXECUTABLE));
    command.addAll(options);
    command.addAll(List.of("-cp", classPath, main.getName()));
    for (Object argument : arguments) {
      command.add(argument.toString());
    }
    return new ProcessBuilder(command);
  }
}
