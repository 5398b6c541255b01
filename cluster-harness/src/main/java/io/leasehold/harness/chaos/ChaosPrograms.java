package io.leasehold.harness.chaos;

import io.leasehold.harness.chaos.workload.WorkloadMain;
import io.leasehold.harness.process.Program;
import java.time.Duration;

/** The Java programs of a run, without their arguments. */
final class ChaosPrograms {

  /** The JVM's default. */
  private static final Duration DEFAULT_ADDRESS_CACHE = Duration.ofSeconds(30);

  private ChaosPrograms() {}

  /** Returns a member or remote client, which caches addresses for the given time. */
  static Program node(Duration addressCache) {
    // Thread dumps then name the locks' owners.
    Program node = small(WorkloadMain.class, 256).options("-XX:+PrintConcurrentLocks");
    return addressCache.equals(DEFAULT_ADDRESS_CACHE)
        ? node
        : node.options("-Dsun.net.inetaddr.ttl=" + addressCache.toSeconds());
  }

  /** Returns a JVM that is small, because all processes share the machine. */
  static Program small(Class<?> main, int heapMegabytes) {
    return Program.java(main)
        .options(
            "-Xmx" + heapMegabytes + "m",
            "-Xss512k",
            "-XX:+UseSerialGC",
            "-XX:TieredStopAtLevel=1",
            // With a parallelism of 1 Java would start a thread for every single task.
            "-Djava.util.concurrent.ForkJoinPool.common.parallelism=2",
            "-Dlogback.configurationFile=io/leasehold/harness/chaos/node-logback.xml");
  }
}
