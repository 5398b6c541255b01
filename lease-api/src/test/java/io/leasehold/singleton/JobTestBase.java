package io.leasehold.singleton;

import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;

import io.leasehold.LeaseSettings;
import io.leasehold.memory.InMemoryCluster;
import io.leasehold.servers.Warnings;
import io.leasehold.time.VirtualTime;
import java.time.Duration;
import java.time.Instant;
import java.util.UUID;
import org.junit.jupiter.api.AutoClose;

/** A scheduled job in virtual time. Its name is unique, because concurrent tests share the log. */
abstract class JobTestBase {

  final String name = UUID.randomUUID().toString();
  final VirtualTime time = new VirtualTime();
  final InMemoryCluster cluster = InMemoryCluster.onVirtualTime(time);
  final Job job = new Job();
  @AutoClose final Warnings log = Warnings.about(name);

  Duration ttl = ofSeconds(10);

  /** The wall clock at the start of the virtual time. */
  Instant origin = Instant.EPOCH;

  final Singleton.Builder builder(String node) {
    return Singleton.builder(cluster.node(node), LeaseSettings.of(name, node, ttl))
        .timer(time)
        .clock(() -> origin.plusNanos(time.nanos()));
  }

  final Singleton.Builder everyMinute(String node) {
    return builder(node).every(ofMinutes(1));
  }

  final Singleton start(Singleton.Builder builder) {
    Singleton singleton = builder.startAsync(job);
    time.runDue();
    return singleton;
  }
}
