package io.leasehold.bench.waits;

import io.leasehold.bench.cluster.BenchLog;
import io.leasehold.bench.cluster.ClusterPlan;
import io.leasehold.bench.process.ChildProcess;
import io.leasehold.bench.process.ClassPaths;
import io.leasehold.bench.process.Commands;
import io.leasehold.bench.process.Jvm;
import io.leasehold.bench.process.SystemGuard;
import io.leasehold.harness.process.Patience;
import io.leasehold.harness.process.WorkFolder;
import io.leasehold.store.Member;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/**
 * Starts the same jobs on three new members, and stops the busiest between their first two ticks.
 */
@Command(
    name = "DueJobs",
    mixinStandardHelpOptions = true,
    showDefaultValues = true,
    description = "Measures jobs that are due together, optionally in turn with another build.")
public final class DueJobs implements Callable<Integer> {

  /** A tick that is later than this is skipped. */
  private static final Duration LATEST_START = JobsNode.PERIOD.dividedBy(2);

  private static final Duration TIMEOUT = Duration.ofMinutes(3);
  private static final Pattern START = Pattern.compile("(\\S+)=(-?\\d+)");

  @Parameters(
      arity = "0..1",
      paramLabel = "JAR",
      description = "cluster-harness.jar of the other build.")
  @Nullable Path otherJar;

  @Option(names = "--jobs", description = "The number of jobs.")
  int jobs = 300;

  @Option(names = "--rounds", description = "Runs per build.")
  int rounds = 5;

  @Option(
      names = "--locks",
      description = "Let all members compete at each tick, as ShedLock does.")
  boolean locks;

  private DueJobs() {}

  public static void main(String[] args) {
    System.exit(SystemGuard.posix(new CommandLine(new DueJobs())).execute(args));
  }

  @Override
  public Integer call() throws IOException {
    if (otherJar != null && !Files.isRegularFile(otherJar)) {
      System.err.println("No such file: " + otherJar + "; pass a build's cluster-harness.jar");
      return CommandLine.ExitCode.USAGE;
    } else if (rounds < 1 || jobs < 1) {
      System.err.println("--rounds and --jobs must be positive: " + rounds + " and " + jobs);
      return CommandLine.ExitCode.USAGE;
    }
    System.out.println("| Build | Ticks started | Repeated | Latest start, ms | Leases lost |");
    System.out.println("| --- | --: | --: | --: | --: |");
    for (int round = 0; round < rounds; round++) {
      try (WorkFolder work = WorkFolder.create("jobs")) {
        run("this", ClassPaths.OWN, work.path());
        if (otherJar != null) {
          Path classes =
              ClassPaths.extract(work.path(), JobsNode.class, BenchLog.class, Commands.class);
          run("other", otherJar.toRealPath() + File.pathSeparator + classes, work.path());
        }
      }
    }
    return 0;
  }

  private void run(String build, String classPath, Path work) throws IOException {
    ClusterPlan plan = ClusterPlan.ofThree(Files.createDirectory(work.resolve(build)));
    String members = Member.textOf(plan.members());
    List<ChildProcess> nodes = new ArrayList<>();
    try {
      for (Member member : plan.members()) {
        ProcessBuilder launcher =
            Jvm.launcher(List.of(), classPath, JobsNode.class, member.id(), members, plan.folder());
        nodes.add(new ChildProcess(member.id(), launcher, TIMEOUT));
      }
      Result result = measure(nodes);
      System.out.printf(
          "| %s | %d of %d | %d | %d | %d |%n",
          build, result.ticks.size(), 2 * jobs, result.repeats, result.latestMillis, result.losses);
    } finally {
      nodes.forEach(ChildProcess::close);
    }
  }

  private Result measure(List<ChildProcess> nodes) {
    for (ChildProcess node : nodes) {
      Patience.until(
          "A quorum", TIMEOUT, () -> Optional.of(node.ask("serves")).filter("true"::equals));
    }
    // The tick before this one is already too late to start.
    Instant first = Instant.now().plus(LATEST_START).truncatedTo(ChronoUnit.MILLIS).minusMillis(1);
    String command = (locks ? "locks " : "jobs ") + jobs + " " + first;
    nodes.stream()
        .map(node -> CompletableFuture.supplyAsync(() -> node.ask(command), DueJobs::inNewThread))
        .toList()
        .forEach(CompletableFuture::join);

    // The successors then claim the first tick again, and are refused.
    Patience.rest(Duration.between(Instant.now(), first.plus(LATEST_START.dividedBy(2))));
    Collections.max(nodes, Comparator.comparingInt(node -> node.ask("starts").length()))
        .ask("close");
    Patience.rest(Duration.between(Instant.now(), first.plus(JobsNode.PERIOD).plus(LATEST_START)));
    Result result = new Result();
    nodes.forEach(result::add);
    return result;
  }

  private static void inNewThread(Runnable task) {
    new Thread(task).start();
  }

  private static final class Result {
    final Set<String> ticks = new HashSet<>();
    long repeats;
    long latestMillis;
    long losses;

    void add(ChildProcess node) {
      losses += Long.parseLong(node.ask("losses"));
      Matcher start = START.matcher(node.ask("starts"));
      while (start.find()) {
        repeats += ticks.add(start.group(1)) ? 0 : 1;
        latestMillis = Math.max(latestMillis, Long.parseLong(start.group(2)));
      }
    }
  }
}
