package io.leasehold.harness.demo;

import io.leasehold.harness.drill.Sequence;
import io.leasehold.harness.drill.SequenceRun;
import io.leasehold.harness.process.Requirement;
import io.leasehold.harness.process.WorkFolder;
import io.leasehold.internal.concurrent.Threads;
import io.leasehold.server.node.NodeLog;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import picocli.CommandLine;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;

/** The options and the output of {@code drill random}. */
final class RandomDrill {

  static final String NAME = "random";

  @Option(
      names = "--seeds",
      paramLabel = "COUNT",
      description = "Consecutive seeds to run (default: 1).")
  private int seeds = 1;

  @Option(
      names = "--steps",
      paramLabel = "K",
      description = "Steps after the cluster's start (default: 10).")
  private int steps = 10;

  @Option(
      names = "--parallel",
      paramLabel = "COUNT",
      description = "Sequences to run at a time (default: 1).")
  private int parallel = 1;

  @Option(
      names = "--debug",
      description = "Log in detail, including Ratis, and keep all logs and data.")
  private boolean debug;

  /** Returns whether all sequences passed. */
  boolean play(CommandLine command, Narrator narrator, long seed, List<String> replays) {
    requireRange(command, "--seeds", seeds, 10_000);
    requireRange(command, "--steps", steps, 1_000);
    requireRange(command, "--parallel", parallel, 64);
    Map<String, Sequence> sequences =
        replays.isEmpty() ? generated(seed) : replayed(command, replays);
    // A simulated crash reads RocksDB's locked files, and a write error needs symbolic links.
    Requirement.POSIX.check(command, "drill 'random' needs POSIX file semantics");
    long start = System.nanoTime();
    WorkFolder folder = WorkFolder.create("drill");
    NodeLog.toFile(folder.path().resolve("all.log"), debug ? "DEBUG" : "INFO");
    narrator.say("Running members in this JVM, with their data in " + folder.path());
    ExecutorService pool = Executors.newFixedThreadPool(parallel, Threads.daemons("drill"));
    int passed;
    try {
      List<CompletableFuture<Boolean>> runs = new ArrayList<>();
      sequences.forEach((name, sequence) ->
          runs.add(
              CompletableFuture.supplyAsync(
                  () -> run(sequence, folder.path().resolve(name), narrator, sequences.size() == 1),
                  pool)));
      passed = (int) runs.stream().filter(CompletableFuture::join).count();
    } finally {
      pool.shutdownNow();
    }
    if (passed == sequences.size() && !debug) {
      folder.close();
    }
    narrator.end(passed, sequences.size() - passed, Stage.since(start));
    return passed == sequences.size();
  }

  private boolean run(Sequence sequence, Path directory, Narrator narrator, boolean showSteps) {
    SequenceRun.Result result =
        SequenceRun.run(sequence, directory, showSteps ? narrator::say : _ -> {});
    String name = directory.getFileName().toString();
    synchronized (this) {
      if (result.failure().isPresent()) {
        narrator.promise(false, name + " failed in " + result.failure().get(), "");
        narrator.say("Log and statuses: " + directory.resolve("members.log"));
        narrator.verbatim("leasehold drill random --replay '" + result.executed() + "'");
        return false;
      }
      narrator.promise(
          true,
          name + " passed",
          "faults: %s, grants: %s, %s"
              .formatted(result.faults(), result.grants(), Figures.of(result.time())));
    }
    if (!debug) {
      new WorkFolder(directory).close();
    }
    return true;
  }

  private Map<String, Sequence> generated(long first) {
    Map<String, Sequence> sequences = new LinkedHashMap<>();
    for (int i = 0; i < seeds; i++) {
      sequences.put("seed" + (first + i), Sequence.generate(first + i, steps));
    }
    return sequences;
  }

  private Map<String, Sequence> replayed(CommandLine command, List<String> replays) {
    for (String option : List.of("--seed", "--seeds", "--steps")) {
      if (command.getParseResult().hasMatchedOption(option)) {
        throw new ParameterException(command, "--replay fixes the steps; leave out " + option);
      }
    }
    Map<String, Sequence> sequences = new LinkedHashMap<>();
    try {
      replays.forEach(
          text -> sequences.put("replay" + (sequences.size() + 1), Sequence.parse(text)));
    } catch (IllegalArgumentException e) {
      throw new ParameterException(command, "invalid --replay: " + e.getMessage(), e);
    }
    return sequences;
  }

  private static void requireRange(CommandLine command, String option, int value, int max) {
    if (value < 1 || value > max) {
      throw new ParameterException(
          command, "%s is out of range: %s; use 1 to %s".formatted(option, value, max));
    }
  }
}
