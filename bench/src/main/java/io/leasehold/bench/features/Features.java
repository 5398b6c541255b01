package io.leasehold.bench.features;

import static java.util.Objects.requireNonNull;

import io.leasehold.bench.compare.Candidate;
import io.leasehold.bench.compare.LeaseholdStore;
import io.leasehold.bench.compare.Store;
import io.leasehold.harness.process.WorkFolder;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** Times the features on several stores, and prints one table. */
@Command(
    name = "features",
    mixinStandardHelpOptions = true,
    showDefaultValues = true,
    sortOptions = false,
    description = {
      "Times each feature through each interface, at a usual size and at ten times that.",
      "Exits with 1 if a sample failed."
    })
public final class Features implements Callable<Integer> {

  @Option(names = "--features", split = ",", paramLabel = "FEATURE", description = "What to time.")
  private List<Feature> features = new ArrayList<>(List.of(Feature.values()));

  @Option(
      names = "--interfaces",
      split = ",",
      paramLabel = "INTERFACE",
      description = "How to call it.")
  private List<Via> interfaces = new ArrayList<>(List.of(Via.values()));

  @Option(
      names = "--stores",
      split = ",",
      paramLabel = "STORE",
      description = "Stores to measure. The first is the reference for ratios.")
  private List<String> stores = new ArrayList<>(known());

  @Option(
      names = "--build",
      paramLabel = "NAME=JAR",
      description =
          "Another build's cluster-harness/target/cluster-harness.jar, as an extra store. Its launcher is"
              + " taken from the same tree. Repeatable.")
  private Map<String, String> builds = new LinkedHashMap<>();

  @Option(names = "--launcher", description = "This build's launcher.")
  private Path launcher = Path.of("cluster-harness/server/target/leasehold");

  @Option(names = "--rounds", description = "Timed rounds. Intervals need at least 6.")
  private int rounds = 3;

  @Option(
      names = "--jvm-option",
      paramLabel = "OPTION",
      description = "Option for members and callers, in place of the default. Repeatable.")
  private List<String> jvmOptions = new ArrayList<>(List.of("-XX:TieredStopAtLevel=1"));

  @Option(names = "--dir", description = "Parent of the data directories.")
  private Path dir = Path.of(System.getProperty("java.io.tmpdir"));

  @Spec private @Nullable CommandSpec spec;

  private static List<String> known() {
    return Store.all().stream()
        .filter(store -> store instanceof LeaseholdStore || store instanceof Peer)
        .map(Store::name)
        .toList();
  }

  @Override
  public Integer call() throws IOException {
    require(rounds >= 1 && rounds <= 1000, "--rounds is " + rounds + "; use 1 to 1000");
    require(
        known().containsAll(stores),
        "Unknown store in " + stores + "; choose from " + known() + ", or build with -Ppeers");
    WorkFolder work = WorkFolder.createIn(dir.toAbsolutePath(), "features");
    Map<String, Deployment> deployments = new LinkedHashMap<>();
    List<Row> rows;
    List<String> failures;
    try {
      for (Candidate candidate :
          Candidate.of(stores.stream().distinct().map(Store::named).toList(), builds, cli())) {
        deployments.put(candidate.name(), deploy(candidate, work.path().resolve(candidate.name())));
      }
      rows = rows(deployments);
      require(
          !rows.isEmpty(),
          "No store offers " + features + " through " + interfaces + "; select others");
    } catch (ParameterException e) {
      work.close();
      throw e;
    }
    try {
      for (String store : rows.stream().map(Row::store).distinct().toList()) {
        Files.createDirectory(work.path().resolve(store));
        requireNonNull(deployments.get(store)).start();
      }
      failures = new Session(deployments, cli().getErr()).run(rows, rounds);
    } finally {
      deployments.values().forEach(Deployment::close);
    }
    print(rows, failures);
    if (!failures.isEmpty()) {
      cli().getOut().println("\nData and logs: " + work.path());
      return 1;
    }
    work.close();
    return 0;
  }

  private Deployment deploy(Candidate plain, Path folder) {
    List<String> options = new ArrayList<>(List.of("-Xmx1g", Sampler.JVM_OPTION));
    options.addAll(jvmOptions);
    Candidate candidate = new Candidate(plain.name(), plain.store(), plain.classPath(), options);
    if (candidate.store() instanceof Peer peer) {
      return new PeerDeployment(candidate, peer, folder);
    }
    Path script =
        candidate.classPath().isEmpty()
            ? launcher
            : Path.of(candidate.classPath()).resolveSibling("../server/target/leasehold");
    require(
        Files.isExecutable(script) || !interfaces.contains(Via.COMMAND),
        "No launcher at " + script + "; package that build, or omit 'command' from --interfaces");
    return new LeaseholdDeployment(candidate, script, folder);
  }

  private List<Row> rows(Map<String, Deployment> deployments) {
    List<Row> rows = new ArrayList<>();
    for (Feature feature : EnumSet.copyOf(features)) {
      for (Via via : feature.interfaces()) {
        deployments.forEach((store, deployment) -> {
          if (interfaces.contains(via) && deployment.offers(feature, via)) {
            rows.add(new Row(feature, via, store, rounds));
          }
        });
      }
    }
    return rows;
  }

  private void print(List<Row> rows, List<String> failures) {
    PrintWriter out = cli().getOut();
    out.printf(
        "Medians of %d rounds, with %s, at the usual → the large size.%n"
            + "Each ratio is %s's figure divided by that store's, with its (range) or [95 %% interval].%n%n",
        rounds, String.join(" ", jvmOptions), stores.getFirst());
    out.print(Row.table(rows, stores.getFirst()));
    out.print(new LookupTable(rows, stores.getFirst()).markdown());
    failures.forEach(failure -> out.println("\n- " + failure));
    out.flush();
  }

  private void require(boolean condition, String message) {
    if (!condition) {
      throw new ParameterException(cli(), message);
    }
  }

  private CommandLine cli() {
    return requireNonNull(spec).commandLine();
  }
}
