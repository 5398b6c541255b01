package com.example.modular;

import io.leasehold.lock.LeaseScope;
import io.leasehold.raft.RaftLeases;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.TimeoutException;

/** Holds a lease from a named module. */
public final class Main {

  private Main() {}

  public static void main(String[] args) throws InterruptedException, TimeoutException {
    try (RaftLeases leases = RaftLeases.startSingleNode(Path.of("leases"));
        LeaseScope held =
            LeaseScope.acquire(leases, "invoices", Duration.ofSeconds(30), Duration.ofMinutes(1))) {
      System.out.println("Token " + held.fencingToken() + " from " + RaftLeases.class.getModule());
    }
  }
}
