package io.leasehold.bench.features;

import io.leasehold.Checkpoint;
import io.leasehold.Lease;
import io.leasehold.bench.compare.Contender;
import io.leasehold.bench.compare.LeaseholdClient;
import io.leasehold.bench.compare.MemberClient;
import io.leasehold.singleton.Jobs;
import io.leasehold.singleton.Singleton;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;

/** Prepares the trials of checkpoints and of jobs' records, which stay in the store. */
record Records(int size, String name, Scope scope) {

  private static final String TEXT = "x".repeat(100);
  private static final int LISTINGS = 5;

  /** The calls take their leases in turn from this many, which keeps the preparation short. */
  private static final int LEASES_MAX = 200;

  Trial saves(LeaseholdClient client, int callers) {
    Checkpoint[] held = hold(client);
    return calls(callers, i -> held[i].save(TEXT + i));
  }

  /** Other stores have no checkpoints, so they look up a key. */
  Trial reads(MemberClient client, int callers) {
    return switch (client) {
      case HttpCaller http -> calls(callers, i -> http.readCheckpoint(name + i));
      case LeaseholdClient own -> {
        Checkpoint[] held = hold(own);
        yield calls(
            callers, i -> Trial.require(held[i].read().isPresent(), "a checkpoint is missing"));
      }
      default -> lookups(client, callers);
    };
  }

  /** An HTTP caller reads the leases that a remote client has prepared. */
  Trial lookups(MemberClient client, int callers) {
    if (!(client instanceof HttpCaller)) {
      acquire(client::contender);
    }
    return lookups(client::isHeld, callers);
  }

  Trial lookups(Lookup lookup, int callers) {
    return calls(callers, i -> Trial.require(lookup.isHeld(name + i), "a lease is missing"));
  }

  /** A blocking, linearizable read. */
  interface Lookup {
    boolean isHeld(String lease) throws Exception;
  }

  void acquire(Function<String, Contender> contenders) {
    scope.forEach(
        leases(),
        i -> {
          Contender contender = contenders.apply(name + i);
          Trial.require(Trial.await(contender.acquire()), "a free lease was denied");
          scope.first(() -> Trial.await(contender.release()));
        });
  }

  private int leases() {
    return Math.min(size, LEASES_MAX);
  }

  private Trial calls(int callers, Scope.Task call) {
    return Trial.of(() -> Trial.await(scope.fork(size, callers, i -> call.run(i % leases()))));
  }

  private Checkpoint[] hold(LeaseholdClient client) {
    Checkpoint[] held = new Checkpoint[leases()];
    scope.forEach(
        leases(),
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
