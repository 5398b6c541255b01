package io.leasehold.bench.jmh;

import static java.util.stream.Collectors.joining;

import java.util.Collection;
import java.util.Locale;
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

/**
 * Runs JMH with the given arguments, and prints a Markdown table in operations per second. JMH's
 * own output goes to standard error. Exits with 1 if a benchmark fails.
 */
public final class Throughput {

  private Throughput() {}

  public static void main(String[] args) throws CommandLineOptionException, RunnerException {
    Options options =
        new OptionsBuilder()
            .parent(new CommandLineOptions(args))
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
