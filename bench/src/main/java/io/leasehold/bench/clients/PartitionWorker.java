package io.leasehold.bench.clients;

import static java.util.Objects.requireNonNull;

import io.leasehold.LeaseSettings;
import io.leasehold.harness.process.Patience;
import io.leasehold.partition.AsyncPartitionTask;
import io.leasehold.partition.Partitions;
import io.leasehold.raft.ClientHealth;
import io.leasehold.raft.RemoteLeases;
import io.leasehold.raft.RemoteLeasesConfig;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.util.Optional;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** A worker with its own remote client, both with default settings. Not thread-safe. */
final class PartitionWorker implements AutoCloseable {

  private final MeterRegistry meters = new SimpleMeterRegistry();
  private final RemoteLeases client;
  private final String name;
  private @Nullable Partitions partitions;

  PartitionWorker(String seeds, String name) {
    RemoteLeasesConfig config = RemoteLeasesConfig.of(MemberMain.CLUSTER, seeds).withName(name);
    this.client = RemoteLeases.builder(config).meters(meters).connect();
    this.name = name;
  }

  void awaitConnection() {
    Patience.until(
        name + " is connected",
        MemberProcess.LIMIT,
        () ->
            Optional.of(client.health().toCompletableFuture().join()).filter(ClientHealth::serves));
  }

  void start(int count, AsyncPartitionTask task) {
    partitions =
        Partitions.builder(client, LeaseSettings.of("orders", name, Clients.TTL), count)
            .startAsync(task);
  }

  boolean knowsAllOwners() {
    Partitions started = requireNonNull(partitions);
    return IntStream.range(0, started.count()).allMatch(it -> started.ownerOf(it).isPresent());
  }

  double lostLeases() {
    return meters.get("leasehold.losses").counters().stream().mapToDouble(Counter::count).sum();
  }

  /** Counts new connections after a disconnect, and moves away from a slow member. */
  double reconnections() {
    return meters.get("leasehold.remote.connects").functionCounter().count() - 1;
  }

  /** Leaves the group without waiting. */
  void leave() {
    if (partitions != null) {
      var unused = partitions.shutdown();
    }
  }

  @Override
  public void close() {
    client.close();
  }
}
