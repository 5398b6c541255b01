package io.leasehold.harness.chaos;

import io.leasehold.harness.process.Program;
import io.leasehold.store.Member;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Builds the command line of a member or remote client.
 *
 * @param place the node's index in the run
 * @param rate the speed of its clock
 * @param disk null for a remote client
 */
record NodeLaunch(String id, int place, double rate, @Nullable NodeDisk disk, RunEnvironment env) {

  /** The directory whose files control the preloaded library. */
  Path control() {
    return env.work().resolve(id + "-control");
  }

  /** The file whose existence blocks the process' standard error. */
  Path logBlocker() {
    return control().resolve("log-blocked");
  }

  /** The program for one start, which records its history in {@code part}. */
  Program program(int run, Path part) {
    ChaosSettings settings = env.settings();
    Program program =
        env.program()
            .get()
            .under(env.network().prefix(id))
            .under(env.time().prefix(place, run))
            .under(env.shims().prefix(control(), rate))
            .arguments("--id", id, "--run", run, "--position", place + 1)
            .arguments("--history", part, "--log-blocker", logBlocker(), "--guarded", env.guarded())
            .arguments("--leases", settings.leases(), "--ttl-millis", settings.ttl().toMillis())
            .arguments("--think-millis", settings.thinkTime().toMillis())
            .arguments("--target-latency-millis", settings.targetLatency().toMillis())
            .arguments("--seed", settings.seed() * 1_000 + place * 100L + run);
    if (settings.tls()) {
      program.arguments("--certificates=" + env.work());
    }
    return program.arguments(disk == null ? clientOptions() : memberOptions(disk.state()));
  }

  private List<String> clientOptions() {
    return List.of(
        "--members=" + Member.textOf(env.network().seeds(id)),
        "--http-backends=" + Member.textOf(env.network().httpBackends(id)),
        "--discovery=" + (env.settings().discovery() && env.network().allowsDiscovery()));
  }

  private List<String> memberOptions(Path directory) {
    List<String> options = new ArrayList<>();
    options.add("--members=" + Member.textOf(env.network().members(id)));
    options.add("--dir=" + directory);
    options.add("--snapshot-log-bytes=" + env.settings().snapshotLogBytes());
    if (env.settings().autoReplace()) {
      options.add("--auto-replace-millis=" + ReplacementTally.DELAY.toMillis());
    }
    if (env.settings().clients() > 0) {
      options.add("--client-port=" + env.network().clientPort(id).port());
      options.add("--http=" + env.network().httpPort(id).address());
      env.network().advertisedAddress(id).ifPresent(at -> options.add("--advertised=" + at));
    }
    return options;
  }
}
