package io.leasehold.bench.release;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The saved output of one part, with its conditions.
 *
 * @param commit the last commit that changed the measured code
 * @param run the date, the duration, the disk's latency and the exit code
 */
record Result(String command, String commit, String machine, String run, String output) {

  private static final String FORMAT =
      "- Command: `%s`\n- Commit: %s\n- Machine: %s\n- Run: %s\n\n%s\n";
  private static final Pattern SAVED =
      Pattern.compile(FORMAT.formatted("(.+)", "(.+)", "(.+)", "(.+)", "((?s:.*))"));

  /** Returns empty if the part has not been measured. */
  static Optional<Result> read(Path directory, String part) throws IOException {
    Path file = directory.resolve(part + ".md");
    if (!Files.exists(file)) {
      return Optional.empty();
    }
    Matcher saved = SAVED.matcher(Files.readString(file));
    if (!saved.matches()) {
      throw new IOException(file + " is not a saved result; delete it, and measure again");
    }
    return Optional.of(
        new Result(saved.group(1), saved.group(2), saved.group(3), saved.group(4), saved.group(5)));
  }

  void write(Path directory, String part) throws IOException {
    Files.writeString(
        Files.createDirectories(directory).resolve(part + ".md"),
        FORMAT.formatted(command, commit, machine, run, output));
  }

  boolean isOf(Part part, String currentCommit, String currentMachine) {
    return command.replace(Part.BESIDE + "JAR", "").equals(part.command())
        && commit.equals(currentCommit)
        && machine.equals(currentMachine);
  }

  String origin() {
    return "commit `%s`, on %s".formatted(commit, machine);
  }

  /** Returns the start of the machine's description: its cores and their model. */
  String processor() {
    return machine.replaceAll(",.*|\\((R|TM)\\)| Processor", "");
  }

  List<Table> tables() {
    return Table.parseAll(output);
  }
}
