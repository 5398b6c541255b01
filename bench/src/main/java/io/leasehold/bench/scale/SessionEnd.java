package io.leasehold.bench.scale;

import io.leasehold.bench.cluster.ClusterPlan;
import io.leasehold.bench.process.ClassPaths;
import io.leasehold.bench.process.SystemGuard;
import io.leasehold.bench.scale.ScaleProcess.LoadResult;
import io.leasehold.harness.process.Patience;
import io.leasehold.harness.process.WorkFolder;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * Measures how the end of a large session on one follower affects a lease holder on the other
 * follower.
 */
@Command(
    name = "SessionEnd",
    mixinStandardHelpOptions = true,
    showDefaultValues = true,
    description = "Exits with 1 if the bystander loses its lease or one of its requests fails.")
public final class SessionEnd implements Callable<Integer> {

  private static final Duration BYSTANDER_TTL = Duration.ofSeconds(3);
  private static final Duration HOLDER_TTL = Duration.ofSeconds(10);
  private static final Duration BASELINE = Duration.ofSeconds(3);

  enum Ending {
    CLOSE,
    KILL
  }

  @Option(names = "--leases", split = ",", description = "Session sizes.")
  List<Integer> sizes = List.of(100_000, 1_000_000);

  @Option(names = "--endings", split = ",", description = "How the holder ends.")
  List<Ending> endings = List.of(Ending.values());

  @Option(names = "--rounds", description = "Runs of each combination.")
  int rounds = 3;

  private SessionEnd() {}

  public static void main(String[] args) {
    System.exit(
        SystemGuard.posix(new CommandLine(new SessionEnd()))
            .setCaseInsensitiveEnumValuesAllowed(true)
            .execute(args));
  }

  @Override
  public Integer call() throws IOException {
    System.out.println(
        "| leases | ending | freed after, s | requests | failed | lost | slowest, ms | before, ms |");
    System.out.println("| --: | --- | --: | --: | --: | --: | --: | --: |");
    boolean clean = true;
    for (int round = 0; round < rounds; round++) {
      for (int size : sizes) {
        for (Ending ending : endings) {
          try (WorkFolder folder = WorkFolder.create("session-end")) {
            clean &= measure(ClusterPlan.ofThree(folder.path()), size, ending).isClean();
          }
        }
      }
    }
    return clean ? 0 : 1;
  }

  private static LoadResult measure(ClusterPlan plan, int size, Ending ending) throws IOException {
    try (ScaleProcess leader = ScaleProcess.member(plan, "n1", ClassPaths.OWN, 0);
        ScaleProcess holder = ScaleProcess.member(plan, "n2", ClassPaths.OWN, 0);
        ScaleProcess bystander = ScaleProcess.member(plan, "n3", ClassPaths.OWN, 0)) {
      List.of(leader, holder, bystander).forEach(ScaleProcess::awaitQuorum);
      leader.lead();
      holder.hold(size, HOLDER_TTL);
      bystander.awaitQuorum();
      bystander.startLoad(BYSTANDER_TTL);
      Patience.rest(BASELINE);
      LoadResult before = bystander.stopLoad();

      bystander.startLoad(BYSTANDER_TTL);
      long start = System.nanoTime();
      switch (ending) {
        case CLOSE -> holder.shutDown();
        case KILL -> holder.kill();
      }
      leader.awaitFreed(holder, size);
      double seconds = (System.nanoTime() - start) / 1e9;
      Patience.rest(BYSTANDER_TTL);
      LoadResult during = bystander.stopLoad();

      System.out.printf(
          Locale.ROOT,
          "| %,d | %s | %.1f | %d | %d | %d | %d | %d |%n",
          size,
          ending,
          seconds,
          during.requests(),
          during.failures(),
          during.losses(),
          during.slowestMillis(),
          before.slowestMillis());
      return during;
    }
  }
}
