package io.leasehold.harness.chaos;

import io.leasehold.store.Member;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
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

  /** The command for one start, which records its history in {@code part}. */
  List<String> command(int run, Path part) {
    List<String> command = new ArrayList<>(env.network().prefix(id));
    command.addAll(env.time().prefix(place, run));
    Map<String, String> environment = env.shims().environment(control(), rate);
    if (!environment.isEmpty()) {
      command.add("env");
      environment.forEach((name, value) -> command.add(name + "=" + value));
    }
    command.addAll(env.program().words());
    command.addAll(
        List.of(
            "--id", id,
            "--run", String.valueOf(run),
            "--position", String.valueOf(place + 1),
            "--history", part.toString(),
            "--log-blocker", logBlocker().toString(),
            "--guarded", env.guarded().toString(),
            "--leases", String.valueOf(env.settings().leases()),
            "--ttl-millis", String.valueOf(env.settings().ttl().toMillis()),
            "--think-millis", String.valueOf(env.settings().thinkTime().toMillis()),
            "--target-latency-millis", String.valueOf(env.settings().targetLatency().toMillis()),
            "--seed", String.valueOf(env.settings().seed() * 1_000 + place * 100L + run)));
    if (env.settings().tls()) {
      command.add("--certificates=" + env.work());
    }
    command.addAll(disk == null ? clientOptions() : memberOptions(disk.state()));
    return command;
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
