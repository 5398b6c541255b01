package io.leasehold.harness.chaos.workload;

import io.leasehold.raft.MemberConfig;
import io.leasehold.raft.RaftLeases;
import io.leasehold.store.Member;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;

/**
 * A second process with a member's id, without a workload. It prints {@code @ready} once it has
 * started, and {@code @leader ID} whenever the leader that it knows changes. Exits when standard
 * input is closed.
 */
public final class DuplicateMain {

  /** The name of the cluster that it tries to enter. */
  public static final String CLUSTER = WorkloadCommand.CLUSTER;

  private static final Duration POLL_PAUSE = Duration.ofMillis(20);

  private final PrintStream responses = new PrintStream(System.out, true, StandardCharsets.UTF_8);
  private Optional<String> leader = Optional.empty();

  private DuplicateMain() {}

  /**
   * Runs the process.
   *
   * @param arguments the id, the members, the data directory and, with TLS, the directory of the
   *     {@link RunCertificates}
   */
  public static void main(String[] arguments) throws IOException {
    String id = arguments[0];
    MemberConfig config =
        MemberConfig.of(CLUSTER, id, Member.parseAll(arguments[1]), Path.of(arguments[2]));
    new DuplicateMain()
        .run(
            arguments.length > 3
                ? config.withTls(new RunCertificates(Path.of(arguments[3])).filesOf(id))
                : config.withInsecureNetwork());
  }

  private void run(MemberConfig config) throws IOException {
    RaftLeases leases = RaftLeases.start(config);
    new WorkTimer("leader").repeat(POLL_PAUSE, () -> report(leases.status().leader()));
    responses.println("@ready");
    System.in.transferTo(OutputStream.nullOutputStream());
    Runtime.getRuntime().halt(0);
  }

  private void report(Optional<String> known) {
    if (!known.equals(leader)) {
      leader = known;
      known.ifPresent(id -> responses.println("@leader " + id));
    }
  }
}
