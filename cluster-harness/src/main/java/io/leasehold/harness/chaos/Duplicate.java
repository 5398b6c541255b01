package io.leasehold.harness.chaos;

import io.leasehold.harness.chaos.workload.DuplicateMain;
import io.leasehold.harness.process.Program;
import io.leasehold.store.Member;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * A second process with a member's id: a <em>clone</em> if it has a copy of the member's data
 * directory, and a <em>stray</em> if its directory is empty. Thread-safe.
 */
final class Duplicate implements AutoCloseable {

  private static final Duration END_LIMIT = Duration.ofSeconds(30);

  private final Worker worker;

  private Duplicate(Worker worker) {
    this.worker = worker;
  }

  /**
   * Starts the process without waiting for it.
   *
   * @param prefix the command prefix that runs it in its pod
   * @param certificates the directory of the run's TLS files; empty for plaintext
   */
  static Duplicate start(
      List<String> prefix,
      String id,
      List<Member> members,
      Path directory,
      Optional<Path> certificates,
      Path log)
      throws IOException {
    Program program =
        ChaosPrograms.small(DuplicateMain.class, 128)
            .under(prefix)
            .arguments(id, Member.textOf(members), directory);
    certificates.ifPresent(program::arguments);
    return new Duplicate(Worker.start(program, log, System::nanoTime));
  }

  boolean isStarting() {
    return worker.isAlive() && !hasStarted();
  }

  /** Whether it has opened its data directory and its port. */
  boolean hasStarted() {
    return worker.hasSent("ready");
  }

  /**
   * Whether it has ever followed a leader, or led. Otherwise its log has not grown, and it has not
   * been added to the cluster, because both need a leader's append requests.
   */
  boolean hasKnownLeader() {
    return worker.hasSent("leader");
  }

  /** Kills the process and waits for its exit. */
  @Override
  public void close() {
    worker.kill();
    var _ = worker.endsWithin(END_LIMIT);
  }
}
