package com.example.events;

import io.leasehold.LeaseSettings;
import io.leasehold.raft.RemoteLeases;
import io.leasehold.raft.RemoteLeasesConfig;
import io.leasehold.singleton.Singleton;
import java.time.Duration;

/**
 * Runs the relay with a short TTL, and prints how each run ends. The arguments are the addresses of
 * the member, the broker and the database.
 */
final class RelayMain {

  private RelayMain() {}

  public static void main(String[] args) throws InterruptedException {
    OutboxRelay relay = new OutboxRelay(Outbox.dataSource(args[2]), Broker.config(args[1]));
    RemoteLeases leases = RemoteLeases.connect(RemoteLeasesConfig.of("shop", args[0]));
    Singleton.builder(
            leases, LeaseSettings.of("outbox-relay", leases.name(), Duration.ofSeconds(5)))
        .interruptOnCancel(false)
        .start(
            context -> {
              try {
                relay.run(context);
                System.out.println("The run returned.");
              } catch (Exception e) {
                System.out.println("The run failed: " + e + ", caused by " + e.getCause());
                throw e;
              }
            });
    Thread.currentThread().join();
  }
}
