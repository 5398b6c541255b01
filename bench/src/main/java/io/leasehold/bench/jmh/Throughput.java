package io.leasehold.bench.jmh;

import static java.util.stream.Collectors.joining;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.infra.BenchmarkParams;
import org.openjdk.jmh.results.RunResult;
import org.openjdk.jmh.runner.Runner;
import org.openjdk.jmh.runner.RunnerException;
import org.openjdk.jmh.runner.format.OutputFormatFactory;
import org.openjdk.jmh.runner.options.CommandLineOptionException;
import org.openjdk.jmh.runner.options.CommandLineOptions;
import org.openjdk.jmh.runner.options.Options;
import org.openjdk.jmh.runner.options.OptionsBuilder;
import org.openjdk.jmh.runner.options.VerboseMode;
import picocli.CommandLine.Command;
import picocli.CommandLine.Unmatched;

/**
 * Runs JMH with the given arguments, and prints a Markdown table in operations per second. JMH's
 * own output goes to standard error. Exits with 1 if a benchmark fails.
 */
@Command(
    name = "jmh",
    description = "Runs JMH with its arguments, and prints operations per second.")
public final class Throughput implements Callable<Integer> {

  @Unmatched private List<String> arguments = new ArrayList<>();

  @Override
  public Integer call() throws CommandLineOptionException, RunnerException {
    Options options =
        new OptionsBuilder()
            .parent(new CommandLineOptions(arguments.toArray(String[]::new)))
            .mode(Mode.Throughput)
            .timeUnit(TimeUnit.SECONDS)
            .shouldFailOnError(true)
            .build();
    Collection<RunResult> results =
        new Runner(
                options, OutputFormatFactory.createFormatInstance(System.err, VerboseMode.NORMAL))
            .run();
    System.out.println("| Benchmark | Threads | Operations/s | Error (99.9 %) |");
    System.out.println("| --- | --: | --: | --: |");
    results.forEach(result -> System.out.println(row(result)));
    return 0;
  }

  private static String row(RunResult result) {
    BenchmarkParams params = result.getParams();
    return "| %s%s | %s | %s | %s |"
        .formatted(
            params.getBenchmark().replaceFirst(".*\\.", ""),
            params.getParamsKeys().stream()
                .map(key -> ", " + key + " " + params.getParam(key).toLowerCase(Locale.ROOT))
                .collect(joining()),
            params.getThreads(),
            number(result.getPrimaryResult().getScore()),
            number(result.getPrimaryResult().getScoreError()));
  }

  /** JMH has no error for fewer than three iterations. */
  private static String number(double value) {
    return Double.isNaN(value) ? "" : String.format(Locale.ROOT, "%,.0f", value);
  }
}
