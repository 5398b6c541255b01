package io.leasehold.bench.clients;

import io.leasehold.bench.cluster.ClusterPlan;
import io.leasehold.bench.process.ClassPaths;
import io.leasehold.bench.process.Jvm;
import io.leasehold.bench.process.SystemGuard;
import io.leasehold.bench.stats.Spread;
import io.leasehold.harness.process.WorkFolder;
import java.io.BufferedReader;
import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Measures the time from the launch of a JVM with default options to its first lease. */
@Command(
    name = "FirstLease",
    mixinStandardHelpOptions = true,
    showDefaultValues = true,
    description = "Each build has its own three members. Their clients are launched in turn.")
public final class FirstLease implements Callable<Integer> {

  /** Unmeasured launches, in which the members load their own classes. */
  private static final int WARM_UP_ROUNDS = 3;

  @Option(names = "--rounds", description = "Measured launches per build.")
  int rounds = 9;

  @Option(
      names = "--build",
      paramLabel = "NAME=CLASSPATH",
      description = "A build with its dependencies, instead of this program's. Repeatable.")
  Map<String, String> builds = new LinkedHashMap<>();

  @Option(
      names = "--client-class-path",
      description = "Jars of the new client (default: the build's).")
  @Nullable String clientClassPath;

  private record Series(String name, ProcessBuilder launcher, Spread seconds) {}

  private final List<MemberProcess> members = new ArrayList<>();

  private FirstLease() {}

  public static void main(String[] args) {
    System.exit(run(args));
  }

  static int run(String... args) {
    return SystemGuard.posix(new CommandLine(new FirstLease())).execute(args);
  }

  @Override
  public Integer call() throws IOException {
    if (rounds < 1) {
      System.err.println("--rounds is " + rounds + "; use at least 1");
      return 2;
    }
    WorkFolder folder = WorkFolder.create("first-lease");
    try {
      List<Series> all = new ArrayList<>();
      for (var build :
          (builds.isEmpty() ? Map.of(LeaseholdFleet.NAME, ClassPaths.OWN) : builds).entrySet()) {
        Path own = Files.createTempDirectory(folder.path(), "build");
        all.add(new Series(build.getKey(), startCluster(build.getValue(), own), new Spread()));
      }
      for (int round = -WARM_UP_ROUNDS; round < rounds; round++) {
        for (Series series : all) {
          double seconds = launch(series.launcher);
          if (round >= 0) {
            series.seconds.add(seconds);
          }
        }
        Collections.rotate(all, 1);
      }
      all.forEach(
          series ->
              System.out.println(
                  series.name + ": first lease after " + series.seconds.format(2) + " s"));
      return 0;
    } finally {
      members.forEach(MemberProcess::close);
      folder.close();
    }
  }

  /** Returns the launcher of the cluster's clients. */
  private ProcessBuilder startCluster(String classPath, Path folder) throws IOException {
    ClusterPlan plan = ClusterPlan.ofThree(folder);
    List<String> seeds = new ArrayList<>();
    for (int i = 0; i < plan.members().size(); i++) {
      MemberProcess member = new MemberProcess(plan, i, null, Build.of(classPath, List.of()));
      members.add(member);
      seeds.add(member.clientAddress());
    }
    members.forEach(MemberProcess::awaitReady);
    return Jvm.launcher(
            List.of(),
            Objects.requireNonNullElse(clientClassPath, classPath)
                + File.pathSeparator
                + ClassPaths.extract(folder, FirstLeaseMain.class),
            FirstLeaseMain.class,
            MemberMain.CLUSTER,
            String.join(",", seeds))
        .redirectError(folder.resolve("client.err").toFile());
  }

  private static double launch(ProcessBuilder launcher) throws IOException {
    long start = System.nanoTime();
    Process client = launcher.start();
    double seconds;
    try (BufferedReader out = client.inputReader(StandardCharsets.UTF_8)) {
      if (out.lines().noneMatch(FirstLeaseMain.ACQUIRED::equals)) {
        throw new IllegalStateException(
            "The new client got no lease: "
                + Files.readString(launcher.redirectError().file().toPath()));
      }
      seconds = (System.nanoTime() - start) / 1e9;
    }
    client.onExit().join();
    return seconds;
  }
}
