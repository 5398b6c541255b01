package io.leasehold.bench.compare;

import io.leasehold.bench.process.ClassPaths;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import picocli.CommandLine;
import picocli.CommandLine.ParameterException;

/**
 * A store or another build of Leasehold, as selected on the command line.
 *
 * @param classPath precedes the benchmark's own class path; empty except for another build
 * @param jvmOptions options for the workers
 */
public record Candidate(String name, Store store, String classPath, List<String> jvmOptions) {

  /** Returns the stores, followed by the builds, which {@link #check} must accept. */
  public static List<Candidate> of(
      List<Store> stores, Map<String, String> builds, CommandLine cli) {
    check(builds, cli);
    List<Candidate> all = new ArrayList<>();
    stores.forEach(store -> all.add(new Candidate(store.name(), store, "", List.of())));
    builds.forEach(
        (name, path) -> all.add(new Candidate(name, new LeaseholdStore(), path, List.of())));
    return all;
  }

  /** Rejects a build whose name or class path is unusable. */
  static void check(Map<String, String> builds, CommandLine cli) {
    List<String> known = Store.all().stream().map(Store::name).toList();
    builds.forEach((name, classPath) -> {
      if (!name.matches("\\w[\\w.-]*") || known.contains(name)) {
        throw new ParameterException(
            cli, "Invalid build name '" + name + "'; use letters and digits, and none of " + known);
      }
      // Without this check, a mistyped path would measure the current build under another name.
      if (!ClassPaths.hasLeasehold(classPath)) {
        throw new ParameterException(
            cli,
            "No Leasehold classes in '"
                + classPath
                + "'; list the build's jars or class directories");
      }
    });
  }
}
