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
record NodeLaunch(String id, int place, double rate, @Nullable NodeDisk disk, Surroundings around) {

  /** The directory whose files control the preloaded library. */
  Path control() {
    return around.work().resolve(id + "-control");
  }

  /** The command for one start, which records its history in {@code part}. */
  List<String> command(int run, Path part) {
    List<String> command = new ArrayList<>(around.network().prefix(id));
    command.addAll(around.time().prefix(place, run));
    Map<String, String> environment = around.shims().environment(control(), rate);
    if (!environment.isEmpty()) {
      command.add("env");
      environment.forEach((name, value) -> command.add(name + "=" + value));
    }
    command.addAll(around.program().words());
    command.addAll(
        List.of(
            "--id", id,
            "--run", String.valueOf(run),
            "--position", String.valueOf(place + 1),
            "--history", part.toString(),
            "--guarded", around.guarded().toString(),
            "--leases", String.valueOf(around.settings().leases()),
            "--ttl-millis", String.valueOf(around.settings().ttl().toMillis()),
            "--seed", String.valueOf(around.settings().seed() * 1_000 + place * 100L + run)));
    if (around.settings().tls()) {
      command.add("--certificates=" + around.work());
    }
    command.addAll(disk == null ? clientOptions() : memberOptions(disk.state()));
    return command;
  }

  private List<String> clientOptions() {
    return List.of(
        "--members=" + Member.textOf(around.network().seeds(id)),
        "--http-backends=" + Member.textOf(around.network().httpBackends(id)),
        "--discovery=" + (around.settings().discovery() && around.network().allowsDiscovery()));
  }

  private List<String> memberOptions(Path directory) {
    List<String> options = new ArrayList<>();
    options.add("--members=" + Member.textOf(around.network().members(id)));
    options.add("--dir=" + directory);
    options.add("--snapshot-log-bytes=" + around.settings().snapshotLogBytes());
    if (around.settings().autoReplace()) {
      options.add("--auto-replace-millis=" + ReplacementTally.DELAY.toMillis());
    }
    if (around.settings().clients() > 0) {
      options.add("--client-port=" + around.network().clientPort(id).port());
      options.add("--http=" + around.network().httpPort(id).address());
      around.network().advertisedAddress(id).ifPresent(at -> options.add("--advertised=" + at));
    }
    return options;
  }
}
