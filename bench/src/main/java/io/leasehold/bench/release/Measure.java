package io.leasehold.bench.release;

import static java.util.Objects.requireNonNull;

import io.leasehold.bench.compare.DiskProbe;
import io.leasehold.harness.process.Program;
import io.leasehold.harness.process.WorkFolder;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** The program behind {@code bench/measure}. Its working directory is the repository's root. */
@Command(
    name = "measure",
    mixinStandardHelpOptions = true,
    description = {
      "Runs the default parts, which takes over an hour, saves their output in"
          + " bench/results, and rewrites the manual's tables. Other parts keep their results.",
      "Skips the parts that have a result of this commit on this machine, so run it again to resume.",
      "Exits with 1 if a part failed."
    })
public final class Measure implements Callable<Integer> {

  static final String RESULTS = "bench/results";

  @Option(names = "--parts", split = ",", description = "Only these parts, even if they are saved.")
  private List<String> selected = new ArrayList<>();

  @Option(names = "--all", description = "All parts instead of the default ones.")
  private boolean all;

  @Option(
      names = "--beside",
      paramLabel = "JAR",
      description =
          "An earlier build's cluster-harness.jar, which joins the features and the comparison.")
  private @Nullable Path beside;

  @Option(names = "--list", description = "Show each part and its state, and measure nothing.")
  private boolean list;

  @Option(names = "--write", description = "Only rewrite the tables from the saved results.")
  private boolean writeOnly;

  @Spec private @Nullable CommandSpec spec;

  @Override
  public Integer call() throws IOException, InterruptedException {
    List<String> names = Part.ALL.stream().map(Part::name).toList();
    if (!names.containsAll(selected)) {
      System.err.println("Unknown part in " + selected + "; choose from " + names);
      return CommandLine.ExitCode.USAGE;
    }
    if (all && !selected.isEmpty()) {
      System.err.println("--all contradicts --parts " + selected + "; remove one of them");
      return CommandLine.ExitCode.USAGE;
    }
    List<String> failed = writeOnly ? List.of() : measureAll();
    if (!list) {
      Views views = Views.read(Path.of(RESULTS));
      for (String page : Pages.ALL) {
        Files.writeString(Path.of(page), views.fill(Files.readString(Path.of(page))));
      }
    }
    failed.forEach(name -> System.err.println("Failed: " + name));
    return failed.isEmpty() ? 0 : 1;
  }

  /** Returns the names of the parts that failed. */
  private List<String> measureAll() throws IOException, InterruptedException {
    String commit = Conditions.commit();
    String machine = Conditions.machine();
    Map<String, Result> saved = Views.read(Path.of(RESULTS)).results();
    List<Part> pending = new Selection(selected, all).pending(saved, commit, machine);
    if (list) {
      printParts(pending, saved);
      return List.of();
    }
    List<String> failed = new ArrayList<>();
    for (Part part : pending) {
      System.err.println("Measuring " + part.name() + ": " + part.command());
      if (!measure(part, commit, machine)) {
        failed.add(part.name());
      }
    }
    return List.copyOf(failed);
  }

  private static void printParts(List<Part> pending, Map<String, Result> saved) {
    for (Part part : Part.ALL) {
      Result result = saved.get(part.name());
      String idle = result == null ? "missing" : "saved";
      System.out.printf(
          "%-22s %-8s %-8s %s%n",
          part.name(),
          pending.contains(part) ? "pending" : idle,
          result == null ? "-" : result.commit(),
          part.command());
    }
  }

  /** Saves only a complete result, so an interrupted or failed part keeps its earlier one. */
  private boolean measure(Part part, String commit, String machine)
      throws IOException, InterruptedException {
    WorkFolder work = WorkFolder.create("measure");
    // PostgreSQL runs as another user.
    work.path().toFile().setExecutable(true, false);
    double syncMillis = DiskProbe.appendMillis(work.path());
    Path output = work.path().resolve("output");
    List<String> command = new ArrayList<>(List.of(part.command().split(" ", -1)));
    String shown = part.command();
    if (beside != null && part.pairsBuilds()) {
      command.addAll(List.of((Part.BESIDE + beside).strip().split(" ", 2)));
      shown += Part.BESIDE + "JAR";
    }
    // A failed part must not replace the chart of the saved result.
    int chartOption = command.indexOf("--chart");
    Path newChart = work.path().resolve("chart.png");
    String chart = chartOption < 0 ? null : command.set(chartOption + 1, newChart.toString());
    long start = System.nanoTime();
    Program program =
        Program.java(requireNonNull(spec).root().userObject().getClass(), command)
            .options("-Djava.io.tmpdir=" + work.path());
    int exitCode = run(program.builder().redirectOutput(output.toFile()));
    String run =
        String.format(
            Locale.ROOT,
            "%s, %d s, exit code %d; append and sync %.2f ms",
            LocalDate.now(ZoneOffset.UTC),
            Duration.ofNanos(System.nanoTime() - start).toSeconds(),
            exitCode,
            syncMillis);
    // Paths of logs mean nothing on another machine.
    String text =
        Files.readAllLines(output).stream()
            .filter(line -> !line.startsWith("Data and logs"))
            .map(line -> line.replace(work.path().toString(), "TMP"))
            .collect(Collectors.joining("\n"));
    Result result = new Result(shown, commit, machine, run, text.strip());
    if (exitCode > part.maxExitCode()
        || result.tables().stream().allMatch(table -> table.rows().isEmpty())) {
      System.err.println(part.name() + " exited with " + exitCode + "; see " + output);
      return false;
    }
    if (chart != null) {
      Files.copy(newChart, Path.of(chart), StandardCopyOption.REPLACE_EXISTING);
    }
    System.out.println(result.output());
    result.write(Path.of(RESULTS), part.name());
    if (exitCode == 0) {
      work.close();
    } else {
      System.err.println(part.name() + " exited with " + exitCode + "; logs: " + work.path());
    }
    return true;
  }

  private static int run(ProcessBuilder builder) throws IOException, InterruptedException {
    Process process = builder.start();
    Thread stop = new Thread(process::destroy);
    Runtime.getRuntime().addShutdownHook(stop);
    int exitCode = process.waitFor();
    // During a shutdown this throws, so the output of a stopped program is not saved.
    Runtime.getRuntime().removeShutdownHook(stop);
    return exitCode;
  }
}
