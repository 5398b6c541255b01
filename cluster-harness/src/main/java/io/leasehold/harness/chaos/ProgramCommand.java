package io.leasehold.harness.chaos;

import io.leasehold.harness.chaos.relay.RelayMain;
import io.leasehold.harness.chaos.workload.DuplicateMain;
import io.leasehold.harness.chaos.workload.WorkloadMain;
import io.leasehold.harness.process.Program;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * The command that starts a child process.
 *
 * @param words the command line without the program's arguments
 */
record ProgramCommand(List<String> words) {

  /** The JVM's default. */
  private static final Duration DEFAULT_ADDRESS_CACHE = Duration.ofSeconds(30);

  ProgramCommand {
    words = List.copyOf(words);
  }

  /** The command of a member or remote client, which caches addresses for the given time. */
  static ProgramCommand node(Duration addressCache) {
    List<String> words = new ArrayList<>(ofThisProcess(WorkloadMain.class, 256).words());
    words.add(1, "-XX:+PrintConcurrentLocks"); // Thread dumps then name the locks' owners.
    if (!addressCache.equals(DEFAULT_ADDRESS_CACHE)) {
      words.add(1, "-Dsun.net.inetaddr.ttl=" + addressCache.toSeconds());
    }
    return new ProgramCommand(words);
  }

  /** The command of a stray or clone. */
  static ProgramCommand duplicate() {
    return ofThisProcess(DuplicateMain.class, 128);
  }

  /** The command that measures round trips. */
  static ProgramCommand roundTrips() {
    return ofThisProcess(RoundTripMain.class, 16);
  }

  /** The command of the relay process, which delays network links. */
  static ProgramCommand relay() {
    return ofThisProcess(RelayMain.class, 64);
  }

  private static ProgramCommand ofThisProcess(Class<?> program, int heapMegabytes) {
    return new ProgramCommand(
        Program.command(
            List.of(
                "-Xmx" + heapMegabytes + "m",
                "-Xss512k",
                "-XX:+UseSerialGC",
                "-XX:TieredStopAtLevel=1",
                // With a parallelism of 1 Java would start a thread for every single task.
                "-Djava.util.concurrent.ForkJoinPool.common.parallelism=2",
                "-Dlogback.configurationFile=io/leasehold/harness/chaos/node-logback.xml"),
            program));
  }
}
