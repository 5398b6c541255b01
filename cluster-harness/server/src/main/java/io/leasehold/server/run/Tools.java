package io.leasehold.server.run;

import java.io.File;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** Starts the standard programs that do what Java cannot. Any of them may be missing. */
final class Tools {

  private static final String USER_PATH = Objects.requireNonNullElse(System.getenv("PATH"), "");
  private static final String TOOL_PATH = "/usr/bin:/bin:" + USER_PATH;

  private static final String SHELL = "/bin/sh";

  /** Windows would look for the shell on the current drive, and garble the quotes of a script. */
  private static final boolean MAY_HAVE_SHELL = new File(SHELL).isAbsolute();

  private static final long TIMEOUT_SECONDS = 5;

  private static final String IGNORE_SIGNALS =
      "for s in $(kill -l); do [ $s = CHLD ] || command trap '' $s; done\n";

  private Tools() {}

  /**
   * Returns the command line of a tool that executes the arguments appended to it, or an empty list
   * if the tool is missing or rejects these options.
   */
  static List<String> prefix(String tool, String... options) {
    List<String> prefix =
        Stream.concat(find(tool, TOOL_PATH).stream(), Stream.of(options)).toList();
    boolean works = prefix.size() > options.length && succeeds(concat(prefix, List.of("true")));
    return works ? prefix : List.of();
  }

  /** Starts a script that ignores all signals that it does not trap itself. */
  static Process startScript(List<String> prefix, String script, List<String> arguments)
      throws IOException {
    if (!MAY_HAVE_SHELL) {
      throw new IOException("this system has no " + SHELL);
    }
    List<String> shell = List.of(SHELL, "-c", IGNORE_SIGNALS + script);
    return builder(concat(prefix, concat(shell, arguments))).start();
  }

  /** Sends a signal, given by number or name. Returns false if there is no shell to send it. */
  static boolean kill(String signal, Collection<ProcessHandle> processes) {
    List<String> shell = List.of(SHELL, "-c", "kill -$0 \"$@\"; exit 0", signal);
    List<String> ids = processes.stream().map(p -> Long.toString(p.pid())).toList();
    return ids.isEmpty() || (MAY_HAVE_SHELL && succeeds(concat(shell, ids)));
  }

  /** Whether the user's command names an executable file. */
  static boolean isExecutable(String command) {
    return find(command, command.contains("/") ? "" : USER_PATH).isPresent();
  }

  private static Optional<String> find(String name, String path) {
    return Stream.of(path.split(File.pathSeparator, -1))
        .map(directory -> directory.isEmpty() ? new File(name) : new File(directory, name))
        .filter(file -> file.isFile() && file.canExecute())
        .map(File::getPath)
        .findFirst();
  }

  private static boolean succeeds(List<String> command) {
    try {
      Process tool = builder(command).redirectOutput(Redirect.DISCARD).start();
      // Wait with a timeout, because a signal to the process group can suspend the tool.
      if (!tool.waitFor(TIMEOUT_SECONDS, TimeUnit.SECONDS)) {
        tool.destroyForcibly();
        return false;
      }
      return tool.exitValue() == 0;
    } catch (IOException _) {
      return false;
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
      return false;
    }
  }

  private static ProcessBuilder builder(List<String> command) {
    ProcessBuilder builder = new ProcessBuilder(command).redirectError(Redirect.DISCARD);
    builder.environment().put("PATH", TOOL_PATH);
    // Remove the variables that would change how the scripts run where /bin/sh is bash.
    builder.environment().keySet().removeAll(List.of("SHELLOPTS", "BASHOPTS", "TMOUT"));
    return builder;
  }

  static List<String> concat(List<String> first, List<String> second) {
    List<String> all = new ArrayList<>(first);
    all.addAll(second);
    return all;
  }
}
