package com.example.client;

import io.leasehold.LeaseSettings;
import io.leasehold.raft.RemoteLeases;
import io.leasehold.raft.RemoteLeasesConfig;
import io.leasehold.singleton.Singleton;
import io.leasehold.singleton.SingletonContext;
import java.time.Duration;

/** Polls in one process at a time, until it is terminated. The argument is the seed list. */
public final class Poller {

  private Poller() {}

  public static void main(String[] args) throws InterruptedException {
    RemoteLeases leases =
        RemoteLeases.builder(RemoteLeasesConfig.of("shop", args[0])).closeOnJvmShutdown().connect();
    Singleton.builder(leases, LeaseSettings.of("poller", leases.name(), Duration.ofSeconds(30)))
        .start(Poller::poll);
    System.out.println("Started " + leases.name());
    Thread.currentThread().join();
  }

  private static void poll(SingletonContext context) throws InterruptedException {
    while (context.checkAlive()) {
      System.out.println("Polled with token " + context.fencingToken() + ".");
      context.sleep(Duration.ofSeconds(1));
    }
  }
}
