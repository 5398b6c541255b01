package io.leasehold.bench.scale;

import static java.util.stream.Collectors.joining;

import io.leasehold.bench.cluster.BenchLog;
import io.leasehold.bench.cluster.ClusterPlan;
import io.leasehold.bench.process.ClassPaths;
import io.leasehold.bench.process.Commands;
import io.leasehold.harness.process.FreePorts;
import io.leasehold.harness.process.NodePlan;
import io.leasehold.harness.process.Patience;
import io.leasehold.harness.process.Processes;
import io.leasehold.harness.process.Program;
import io.leasehold.harness.process.WorkFolder;
import io.leasehold.store.Member;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/**
 * Deploys this build over the last release, one process at a time, while jobs of both modes run.
 * Each process gets its graceful stop just after a tick has started.
 */
@Command(
    name = "upgrade-jobs",
    mixinStandardHelpOptions = true,
    description = "Exits with 1 if a rolling deployment loses, cancels or repeats a job's tick.")
public final class JobUpgrade implements Callable<Integer> {

  private static final Duration LIMIT = Duration.ofMinutes(3);
  private static final List<String> MEMBERS = List.of("n1", "n2", "n3");

  /** Processes whose ids are not among the members' are remote clients. */
  enum Layout {
    EMBEDDED("n1 n2 n3", "n1 n2 n3"),
    WITNESS_LAST("n1 n2", "n1 n2 n3"),
    CLIENTS_FIRST("c1 c2 c3", "c1 c2 c3 n1 n2 n3"),
    CLIENTS_LAST("c1 c2 c3", "n1 n2 n3 c1 c2 c3");

    private final String instances;
    private final String order;

    Layout(String instances, String order) {
      this.instances = instances;
      this.order = order;
    }

    /** Returns the processes that run the jobs. */
    List<String> instances() {
      return List.of(instances.split(" "));
    }

    /** Returns all processes, in the order of their upgrades. */
    List<String> order() {
      return List.of(order.split(" "));
    }
  }

  /**
   * @param home its first holder, so that every instance has ticks to aim at
   * @param aimed whether stops are aimed at its runs. The other jobs fall due during a stop, and
   *     run for most of the period, so that leader changes fall within a run
   */
  private record Job(String home, boolean atLeastOnce, boolean aimed) {

    String name() {
      return String.join(
          "-", home, atLeastOnce ? "at-least-once" : "default", aimed ? "aimed" : "long");
    }

    String startCommand() {
      return "start %s %s %s".formatted(name(), atLeastOnce, aimed ? "PT0S PT3S" : "PT0.25S PT7S");
    }
  }

  @Parameters(paramLabel = "JAR", description = "cluster-harness.jar of the last release.")
  Path oldJar = Path.of("");

  @Option(names = "--layout", description = "Any of ${COMPLETION-CANDIDATES} (default: all).")
  List<Layout> layouts = List.of(Layout.values());

  @Override
  public Integer call() throws IOException {
    for (Layout layout : layouts) {
      WorkFolder folder = WorkFolder.create("upgrade-jobs");
      System.out.println(
          layout + "; data and logs, which are kept after a failure: " + folder.path());
      try (Deployment deployment = new Deployment(layout, folder.path(), oldJar)) {
        deployment.run();
      }
      folder.close();
    }
    return 0;
  }

  private static final class Deployment implements AutoCloseable {
    private final Layout layout;
    private final ClusterPlan plan;
    private final String oldClassPath;
    private final List<Integer> clientPorts = FreePorts.find(MEMBERS.size());
    private final List<Job> jobs = new ArrayList<>();
    private final Processes processes = new Processes(LIMIT);

    Deployment(Layout layout, Path folder, Path oldJar) throws IOException {
      this.layout = layout;
      this.plan = ClusterPlan.ofThree(folder);
      this.oldClassPath =
          ClassPaths.onRelease(oldJar, folder, JobNode.class, BenchLog.class, Commands.class);
      for (String home : layout.instances()) {
        for (boolean atLeastOnce : List.of(false, true)) {
          jobs.add(new Job(home, atLeastOnce, true));
          jobs.add(new Job(home, atLeastOnce, false));
        }
      }
    }

    void run() {
      for (String id : layout.order()) {
        launch(id, oldClassPath);
      }
      layout.order().forEach(id -> awaitTrue(id, "reads any"));
      jobs.forEach(job -> awaitTrue(job.home(), job.startCommand()));
      jobs.forEach(job -> awaitTrue(job.home(), "holds " + job.name()));
      layout.instances().forEach(this::startJobs);
      check("the last release runs");
      String first = layout.instances().getFirst();
      jobs.forEach(job -> awaitTrue(first, "recorded " + job.name()));

      List<String> old = new ArrayList<>(layout.instances());
      for (String id : layout.order()) {
        old.remove(id);
        preferUpgradedSuccessors(id, old);
        restart(id);
        check(id + " is upgraded");
      }

      String holder =
          layout.instances().stream()
              .filter(id -> !aimedJobsOn(id).isEmpty())
              .findFirst()
              .orElseThrow();
      restart(holder);
      check(holder + " has restarted again");
    }

    /** The queue's order would pass every job to an old instance, until the last one stops. */
    private void preferUpgradedSuccessors(String stopping, List<String> old) {
      for (Job job : jobs) {
        if (job.home().equals(stopping) && holds(stopping, job)) {
          old.forEach(id -> awaitTrue(id, "requeue " + job.name()));
        }
      }
    }

    private boolean holds(String id, Job job) {
      return Boolean.parseBoolean(processes.get(id).ask("holds " + job.name()));
    }

    /** Returns the jobs at which to aim a stop. A server is aimed at those of all instances. */
    private List<String> aimedJobsOn(String id) {
      return jobs.stream()
          .filter(job -> job.aimed() && (!layout.instances().contains(id) || holds(id, job)))
          .map(Job::name)
          .toList();
    }

    private void restart(String id) {
      List<String> aimed = aimedJobsOn(id);
      awaitNewTicks(aimed, Instant.now());
      processes.get(id).shutDown();
      if (aimed.isEmpty() || !journal().runningAtStopOf(id).containsAll(aimed)) {
        throw new IllegalStateException(
            "the stop of %s has missed the runs of %s; repeat on a less busy machine"
                .formatted(id, aimed));
      }
      launch(id, ClassPaths.OWN);
      if (layout.instances().contains(id)) {
        startJobs(id);
      }
      awaitTrue(id, "reads any");
    }

    private void launch(String id, String classPath) {
      int place = MEMBERS.indexOf(id);
      String seeds = clientPorts.stream().map(port -> "127.0.0.1:" + port).collect(joining(","));
      List<?> role =
          place < 0
              ? List.of("client", seeds)
              : List.of("member", Member.textOf(plan.members()), clientPorts.get(place));
      Program node = Program.java(JobNode.class, id, plan.folder(), role);
      processes.start(id, node.options(NodePlan.SMALL_JVM).classPath(classPath));
    }

    private void startJobs(String id) {
      jobs.forEach(job -> awaitTrue(id, job.startCommand()));
    }

    /** Checks all ticks that are due, once a later one of each job has started. */
    private void check(String step) {
      Instant now = Instant.now();
      List<String> names = jobs.stream().map(Job::name).toList();
      awaitNewTicks(names, now);
      TickJournal journal = journal();
      List<String> faults = names.stream().flatMap(it -> journal.faults(it, now).stream()).toList();
      if (!faults.isEmpty()) {
        throw new IllegalStateException(step + ", but these ticks did not run once: " + faults);
      }
      int ticks = names.stream().mapToInt(it -> journal.ticks(it, now).size()).sum();
      System.out.printf("  %s: each of %s ticks ran once%n", step, ticks);
    }

    private void awaitNewTicks(List<String> names, Instant after) {
      Patience.await(
          "New ticks of " + names,
          LIMIT,
          () -> {
            TickJournal journal = journal();
            return names.stream()
                .allMatch(job -> journal.of(job, "start").anyMatch(it -> it.tick().isAfter(after)));
          });
    }

    private TickJournal journal() {
      return TickJournal.read(plan.folder().resolve(JobNode.JOURNAL));
    }

    private void awaitTrue(String id, String command) {
      processes.get(id).askUntil(command, "true", LIMIT);
    }

    @Override
    public void close() {
      processes.close();
    }
  }
}
