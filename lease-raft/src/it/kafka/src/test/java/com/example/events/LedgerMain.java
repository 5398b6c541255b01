package com.example.events;

import io.leasehold.LeaseSettings;
import io.leasehold.partition.Partitions;
import io.leasehold.raft.RemoteLeases;
import io.leasehold.raft.RemoteLeasesConfig;
import java.time.Duration;
import java.util.Map;

/**
 * Runs the ledger's consumer with a short TTL, and prints each failed run. The arguments are the
 * addresses of the member, the database and the broker.
 */
final class LedgerMain {

  private LedgerMain() {}

  public static void main(String[] args) throws InterruptedException {
    LedgerConsumer consumer =
        new LedgerConsumer(Ledger.dataSource(args[1]), Map.of("bootstrap.servers", args[2]));
    RemoteLeases leases = RemoteLeases.connect(RemoteLeasesConfig.of("shop", args[0]));
    Partitions.builder(leases, LeaseSettings.of("ledger", leases.name(), Duration.ofSeconds(5)), 6)
        .interruptOnCancel(false) // so that a former holder reaches the fence
        .start(context -> {
          try {
            consumer.run(context);
          } catch (Exception e) {
            System.out.println("Partition " + context.partition() + " failed: " + e);
            throw e;
          }
        });
    Thread.currentThread().join();
  }
}
