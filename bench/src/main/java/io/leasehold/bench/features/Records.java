package io.leasehold.bench.features;

import io.leasehold.Checkpoint;
import io.leasehold.Lease;
import io.leasehold.bench.compare.LeaseholdClient;
import io.leasehold.bench.compare.MemberClient;
import io.leasehold.singleton.Jobs;
import io.leasehold.singleton.Singleton;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** Prepares the trials of checkpoints and of jobs' records, which stay in the store. */
record Records(int size, String name, Scope scope) {

  private static final String TEXT = "x".repeat(100);
  private static final int LISTINGS = 5;

  Trial saves(LeaseholdClient client) {
    Checkpoint[] held = hold(client);
    return Trial.of(() -> scope.forEach(size, i -> held[i].save(TEXT + i)));
  }

  /** An HTTP caller reads the checkpoints that a remote client has prepared. */
  Trial reads(MemberClient client) {
    if (client instanceof HttpCaller http) {
      return Trial.of(() -> scope.forEach(size, i -> http.readCheckpoint(name + i)));
    }
    Checkpoint[] held = hold((LeaseholdClient) client);
    return Trial.of(() ->
        scope.forEach(
            size, i -> Trial.require(held[i].read().isPresent(), "a checkpoint is missing")));
  }

  private Checkpoint[] hold(LeaseholdClient client) {
    Checkpoint[] held = new Checkpoint[size];
    scope.forEach(
        size,
        i -> {
          Lease lease = client.provider().lease(client.settings(name + i));
          Trial.require(Trial.await(lease.acquire()), "a free lease was denied");
          scope.first(() -> Trial.await(lease.release()));
          held[i] = lease.checkpoint(lease.fencingToken().orElseThrow());
          held[i].save(TEXT);
        });
    return held;
  }

  /** The jobs have holders, and are not due. */
  Trial jobListing(LeaseholdClient client) {
    List<Singleton> jobs = new ArrayList<>();
    scope.first(() -> jobs.stream().map(Singleton::shutdown).toList().forEach(Trial::await));
    for (int i = 0; i < size; i++) {
      jobs.add(
          Singleton.builder(client.provider(), client.settings(name + i))
              .every(Duration.ofDays(1))
              .start(_ -> {}));
    }
    Jobs store = Jobs.of(client.provider());
    Trial.await("the records", () -> Trial.await(store.list(name)).size() == size);
    return Trial.of(() -> {
      for (int i = 0; i < LISTINGS; i++) {
        Trial.require(Trial.await(store.list(name)).size() == size, "a job is missing");
      }
    });
  }
}
