package io.leasehold.store;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.internal.concurrent.LogQueue;
import io.leasehold.internal.platform.PlatformFiles;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** Runs a test program in its own JVM, for settings that apply to a whole process. */
public final class ChildJvm {

  private final Path directory;
  private final ProcessBuilder process = new ProcessBuilder();
  private final List<String> command = new ArrayList<>();

  /** Prepares a JVM with this working directory and the tests' class path. */
  public ChildJvm(Path directory) {
    this.directory = directory;
    process.environment().put("LC_ALL", "C.UTF-8");
    command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    command.addAll(List.of("-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", "-Xmx512m"));
    command.addAll(
        List.of("-XX:ActiveProcessorCount=2", "-cp", System.getProperty("java.class.path")));
  }

  /** Sets system properties, each given as {@code name=value}. */
  public ChildJvm properties(String... properties) {
    for (String property : properties) {
      command.add("-D" + property);
    }
    return this;
  }

  public ChildJvm options(String... options) {
    command.addAll(List.of(options));
    return this;
  }

  public ChildJvm environment(String name, String value) {
    process.environment().put(name, value);
    return this;
  }

  /** Resolves host names from these lines of a hosts file only. */
  public ChildJvm hosts(String... lines) throws Exception {
    return properties(
        "jdk.net.hosts.file=" + Files.write(directory.resolve("hosts"), List.of(lines)));
  }

  public ChildJvm openFilesLimit(int limit) {
    return after("ulimit -n " + limit);
  }

  /** Empties {@code /proc/uptime}, in a mount namespace of its own. Needs root. */
  public ChildJvm withoutUptime() {
    String script = "mount --bind /dev/null /proc/uptime && exec \"$@\"";
    command.addAll(0, List.of("unshare", "--mount", "sh", "-c", script, "sh"));
    return this;
  }

  public ChildJvm umask(String mask) {
    return after("umask " + mask);
  }

  /** Runs a shell command first, in the process that becomes the JVM. */
  public ChildJvm after(String shellCommand) {
    return through("sh", "-c", shellCommand + " && exec \"$@\"", "sh");
  }

  /** Starts everything so far through a command that takes it as its arguments. */
  public ChildJvm through(String... wrapper) {
    command.addAll(0, List.of(wrapper));
    return this;
  }

  /** Drops root's exemption from file permissions. */
  public ChildJvm withFilePermissions() {
    command.addAll(
        0, List.of("setpriv", "--bounding-set=-dac_override", "--inh-caps=-dac_override"));
    return this;
  }

  /** Starts a program whose class is in the working directory, and appends its output to a file. */
  public Process start(Path log, String main, String... arguments) throws IOException {
    int classPath = command.indexOf("-cp") + 1;
    command.set(classPath, directory + File.pathSeparator + command.get(classPath));
    command.add(main);
    command.addAll(List.of(arguments));
    return process
        .command(command)
        .directory(directory.toFile())
        .redirectErrorStream(true)
        .redirectOutput(ProcessBuilder.Redirect.appendTo(log.toFile()))
        .start();
  }

  /** Runs the program, asserts that it exits with 0, and returns its output. */
  public String run(Class<?> main, String... arguments) throws Exception {
    command.addAll(List.of(ChildJvm.class.getName(), main.getName()));
    command.addAll(List.of(arguments));
    Path log = directory.resolve("output.log");
    Process child =
        process
            .command(command)
            .directory(directory.toFile())
            .redirectErrorStream(true)
            .redirectOutput(log.toFile())
            .start();
    try {
      boolean exited = child.waitFor(3, TimeUnit.MINUTES);
      String output = new String(Files.readAllBytes(log), UTF_8);
      if (!exited) {
        throw new AssertionError(output + "The program did not exit:\n" + threadsOf(child));
      }
      assertThat(child.exitValue()).withFailMessage(() -> output).isZero();
      return output;
    } finally {
      child.destroyForcibly().waitFor();
      // Under Wine the log can stay open after the exit. Unlike JUnit's deletion, this one retries.
      PlatformFiles.CURRENT.deleteIfExists(log);
    }
  }

  private String threadsOf(Process child) throws Exception {
    Path threads = directory.resolve("threads.log");
    String jcmd = Path.of(System.getProperty("java.home"), "bin", "jcmd").toString();
    Process dump =
        new ProcessBuilder(jcmd, Long.toString(child.pid()), "Thread.print", "-l")
            .redirectErrorStream(true)
            .redirectOutput(threads.toFile())
            .start();
    if (!dump.waitFor(30, TimeUnit.SECONDS)) {
      dump.destroyForcibly().waitFor();
    }
    return new String(Files.readAllBytes(threads), UTF_8);
  }

  /** Runs the named main class, then exits even if a failure has left nodes running. */
  public static void main(String[] args) {
    try {
      Object arguments = List.of(args).subList(1, args.length).toArray(String[]::new);
      var main = Class.forName(args[0]).getMethod("main", String[].class);
      main.setAccessible(true);
      main.invoke(null, arguments);
    } catch (ReflectiveOperationException e) {
      e.printStackTrace();
      LogQueue.SHARED.flush();
      System.exit(1);
    }
    LogQueue.SHARED.flush();
    System.exit(0);
  }
}
