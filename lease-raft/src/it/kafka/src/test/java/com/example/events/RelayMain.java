package com.example.events;

import io.leasehold.LeaseSettings;
import io.leasehold.raft.RemoteLeases;
import io.leasehold.raft.RemoteLeasesConfig;
import io.leasehold.singleton.Singleton;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;

/**
 * Runs the relay with a short TTL, and prints how each run ends. The arguments are the addresses of
 * the member and the database, and Kafka's settings, separated by commas.
 */
final class RelayMain {

  private RelayMain() {}

  public static void main(String[] args) throws InterruptedException {
    Map<String, Object> kafka = new HashMap<>();
    for (String setting : args[2].split(",", -1)) {
      String[] keyAndValue = setting.split("=", 2);
      kafka.put(keyAndValue[0], keyAndValue[1]);
    }
    OutboxRelay relay = new OutboxRelay(Outbox.dataSource(args[1]), kafka);
    RemoteLeases leases = RemoteLeases.connect(RemoteLeasesConfig.of("shop", args[0]));
    Singleton.builder(
            leases, LeaseSettings.of("outbox-relay", leases.name(), Duration.ofSeconds(5)))
        .interruptOnCancel(false) // so that a former holder reaches the fence
        .start(context -> {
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
