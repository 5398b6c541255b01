package com.example.plain;

import io.leasehold.lock.LeaseScope;
import io.leasehold.raft.RaftLeases;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.TimeoutException;

/** Sends invoices under a lease, on a single-node store in the directory {@code leases}. */
public final class Invoices {

  private static final Duration TTL = Duration.ofSeconds(30);
  private static final Duration MAX_WAIT = Duration.ofMinutes(1);

  private Invoices() {}

  public static void main(String[] args) throws InterruptedException, TimeoutException {
    try (RaftLeases leases = RaftLeases.startSingleNode(Path.of("leases"));
        LeaseScope held = LeaseScope.acquire(leases, "invoices", TTL, MAX_WAIT)) {
      for (int invoice = 1; invoice <= 3 && held.checkAlive() && !held.isStopping(); invoice++) {
        System.out.println("Sent invoice " + invoice + " with token " + held.fencingToken());
      }
    }
  }
}
