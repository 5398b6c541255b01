package io.leasehold.harness.process;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.stream.Collectors.joining;

import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The command, environment and output files of a child process. A Java program gets this process's
 * JDK and class path. If the build left a class data archive next to its jar ({@link Rehearsal}),
 * classes load in two thirds of the time. Not thread-safe.
 */
public final class Program {

  /** The default class path of Java programs. A system property overrides this process's own. */
  public static final String CLASS_PATH =
      System.getProperty("leasehold.class.path", System.getProperty("java.class.path"));

  private final @Nullable Class<?> main;
  private final List<String> prefix = new ArrayList<>();
  private final List<String> jvmOptions = new ArrayList<>();
  private final List<String> arguments = new ArrayList<>();
  private final ProcessBuilder builder = new ProcessBuilder().redirectError(Redirect.INHERIT);
  private String classPath = CLASS_PATH;
  private boolean fromManifest;

  /** The exit code of a program, with its stdout and stderr. */
  public record Result(int exitCode, String output) {}

  private Program(@Nullable Class<?> main) {
    this.main = main;
  }

  /** Returns an installed program, with words as for {@link #arguments}. */
  public static Program of(Object... words) {
    return new Program(null).arguments(words);
  }

  /** Returns a Java program. */
  public static Program java(Class<?> main, Object... arguments) {
    return new Program(main).arguments(arguments);
  }

  /** Appends the string form of each argument, or of each element if it is a collection. */
  public Program arguments(Object... further) {
    arguments.addAll(flatten(further));
    return this;
  }

  /** Appends JVM options, given as for {@link #arguments}. */
  public Program options(Object... further) {
    jvmOptions.addAll(flatten(further));
    return this;
  }

  /** Replaces the class path. */
  public Program classPath(String entries) {
    classPath = entries;
    return this;
  }

  /** Runs a jar instead. Its manifest names the main class, which differs between releases. */
  public Program jar(Path jar) {
    fromManifest = true;
    return classPath(jar.toString());
  }

  /** Runs the program through another one, such as {@code nice}, inside any earlier prefix. */
  public Program under(List<String> words) {
    prefix.addAll(words);
    return this;
  }

  /** Sets environment variables. */
  public Program variables(Map<String, String> variables) {
    builder.environment().putAll(variables);
    return this;
  }

  /** Removes the environment variables whose names match a regular expression. */
  public Program withoutVariables(String regex) {
    builder.environment().keySet().removeIf(name -> name.matches(regex));
    return this;
  }

  /** Sets the working directory. */
  public Program in(Path directory) {
    builder.directory(directory.toFile());
    return this;
  }

  /** Appends stderr to a file. By default, it goes to this process's stderr. */
  public Program errorsTo(Path file) {
    builder.redirectError(Redirect.appendTo(file.toFile()));
    return this;
  }

  /** Appends both stdout and stderr to a file. */
  public Program logTo(Path file) {
    builder.redirectOutput(Redirect.appendTo(file.toFile()));
    return errorsTo(file);
  }

  /** Returns the builder, for a caller that handles the process' streams itself. */
  public ProcessBuilder builder() {
    return builder.command(command(List.of()));
  }

  /**
   * Starts the process.
   *
   * @param limit the timeout of each wait for a line or for the exit
   * @throws UncheckedIOException if the process cannot be created
   */
  public ChildProcess start(String name, Duration limit) {
    ProcessControl control = ProcessControl.create();
    builder.command(command(control.jvmOptions()));
    try {
      return new ChildProcess(name, builder, control, limit);
    } catch (IOException e) {
      throw new UncheckedIOException("cannot start " + name + ": " + e.getMessage(), e);
    }
  }

  /** Runs the program to its end, without input. */
  public Result run() throws IOException {
    Process process = builder().redirectErrorStream(true).start();
    process.getOutputStream().close();
    String output = new String(process.getInputStream().readAllBytes(), UTF_8);
    return new Result(process.onExit().join().exitValue(), output);
  }

  /** Like {@link #run}, but returns only the output, and throws unless the exit code is 0. */
  public String output() throws IOException {
    Result result = run();
    if (result.exitCode() != 0) {
      throw new IOException(
          "%s exited with %s: %s".formatted(this, result.exitCode(), result.output().strip()));
    }
    return result.output();
  }

  @Override
  public String toString() {
    return String.join(" ", command(List.of()));
  }

  private List<String> command(List<String> furtherOptions) {
    if (main == null) {
      return flatten(prefix, arguments);
    }
    List<Path> entries =
        Stream.of(classPath.split(File.pathSeparator))
            .map(entry -> Path.of(entry).toAbsolutePath())
            .toList();
    String absolute = entries.stream().map(Path::toString).collect(joining(File.pathSeparator));
    return flatten(
        prefix,
        Path.of(System.getProperty("java.home"), "bin", "java"),
        // Otherwise Java warns on stderr about Netty and RocksDB.
        "--enable-native-access=ALL-UNNAMED",
        "--sun-misc-unsafe-memory-access=allow",
        entries.size() == 1 ? archiveOptions(entries.getFirst()) : List.of(),
        jvmOptions,
        furtherOptions,
        fromManifest ? List.of("-jar", absolute) : List.of("-cp", absolute, main.getName()),
        arguments);
  }

  /** Returns the options that use the jar's class data archive for this JVM, if there is one. */
  public static List<String> archiveOptions(Path jar) {
    Path archive = Path.of(jar + "." + System.getProperty("java.vm.version") + ".jsa");
    // A mismatched archive is harmless, so suppress its warnings.
    return Files.isRegularFile(archive)
        ? List.of("-XX:SharedArchiveFile=" + archive, "-Xlog:cds=off", "-Xlog:cds+dynamic=off")
        : List.of();
  }

  private static List<String> flatten(Object... words) {
    return Stream.of(words)
        .flatMap(word -> word instanceof Collection<?> many ? many.stream() : Stream.of(word))
        .map(Object::toString)
        .toList();
  }
}
