package io.leasehold.bench.clients;

import io.leasehold.Lease;
import io.leasehold.LeaseSettings;
import io.leasehold.raft.RemoteLeases;
import io.leasehold.raft.RemoteLeasesConfig;
import java.time.Duration;

/** Acquires one lease and reports it. A single class that needs only lease-client's jars. */
final class FirstLeaseMain {

  static final String ACQUIRED = "acquired";

  private FirstLeaseMain() {}

  /** Arguments: cluster name and seeds. */
  public static void main(String[] args) {
    try (RemoteLeases leases = RemoteLeases.connect(RemoteLeasesConfig.of(args[0], args[1]))) {
      Lease lease = leases.lease(LeaseSettings.of(leases.name(), "job", Duration.ofSeconds(10)));
      System.out.println(lease.acquire().toCompletableFuture().join() ? ACQUIRED : "refused");
    }
  }
}
