package io.leasehold.bench.compare;

import io.leasehold.bench.stats.Median;
import io.leasehold.harness.process.Patience;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;

/** Runs one {@link LatencyRow} in a worker. Each client has a thread and its own lease names. */
final class LatencyCalls {

  private static final Duration MAX_WAIT = Duration.ofSeconds(30);
  private static final int MANY_CLIENTS = 40;

  /**
   * The longest pause between the cycles of each of those clients, which leaves CPU time to spare.
   */
  private static final int PAUSE_MILLIS = 500;

  private static final int WARM_UP_CLIENTS = 8;

  private final Endpoint endpoint;
  private final Worker.RunLatency plan;
  private final int node;

  LatencyCalls(Endpoint endpoint, Worker.RunLatency plan) {
    this.endpoint = endpoint;
    this.plan = plan;
    this.node = hasManyClients() ? (plan.leader() + 1) % Site.NODES : plan.leader();
  }

  private boolean hasManyClients() {
    return plan.row() == LatencyRow.FOLLOWER_40;
  }

  /** Warms up, and returns each round's median in milliseconds. Any failed call fails the run. */
  double[] run() {
    ExecutorService threads = Executors.newCachedThreadPool();
    List<CompletableFuture<MemberClient>> clients =
        IntStream.range(0, hasManyClients() ? MANY_CLIENTS : WARM_UP_CLIENTS)
            .mapToObj(_ -> CompletableFuture.supplyAsync(() -> endpoint.connect(node), threads))
            .toList();
    try {
      var _ = round(clients, threads);
      var measured = hasManyClients() ? clients : clients.subList(0, 1);
      return IntStream.range(0, plan.rounds()).mapToDouble(_ -> round(measured, threads)).toArray();
    } finally {
      clients.stream()
          .map(client ->
              client.thenAcceptAsync(MemberClient::close, threads).exceptionally(_ -> null))
          .toList()
          .forEach(CompletableFuture::join);
      threads.shutdown();
    }
  }

  private double round(List<CompletableFuture<MemberClient>> clients, ExecutorService threads) {
    var samples =
        IntStream.range(0, clients.size())
            .mapToObj(i -> clients.get(i).thenApplyAsync(client -> repeat(client, i), threads))
            .toList();
    return Median.of(
        samples.stream().flatMap(each -> each.join().stream()).mapToDouble(it -> it).toArray());
  }

  private List<Double> repeat(MemberClient client, int number) {
    SplittableRandom random = new SplittableRandom(number);
    List<Double> millis = new ArrayList<>();
    long end = System.nanoTime() + plan.nanos();
    do {
      if (hasManyClients()) {
        Patience.rest(Duration.ofMillis(random.nextInt(PAUSE_MILLIS)));
      }
      long start = System.nanoTime();
      try {
        AutoCloseable held = call(client, plan.row() + "-" + number);
        millis.add((System.nanoTime() - start) / 1e6);
        held.close();
      } catch (Exception e) {
        throw new CompletionException(e);
      }
    } while (System.nanoTime() < end);
    return millis;
  }

  /** Makes one call, and returns the step that undoes it. */
  private AutoCloseable call(MemberClient client, String name) throws Exception {
    return switch (plan.row()) {
      case ACQUIRE, FOLLOWER_40 -> acquire(client.contender(name));
      case READ -> {
        client.read(name);
        yield () -> {};
      }
      case READ_LOCK -> client.recipeLock(name).acquire(RecipeLock.Access.READ, MAX_WAIT);
      case WRITE_LOCK -> client.recipeLock(name).acquire(RecipeLock.Access.WRITE, MAX_WAIT);
      case PERMIT -> client.recipeLock(name).acquire(RecipeLock.Access.PERMIT, MAX_WAIT);
      case CONNECT -> {
        MemberClient fresh = endpoint.connect(node);
        AutoCloseable held = acquire(fresh.contender(name));
        yield () -> {
          try (fresh) {
            held.close();
          }
        };
      }
      case REMOTE_64, HTTP_RENEWAL ->
          throw new IllegalArgumentException(plan.row() + " has its own callers");
    };
  }

  private static AutoCloseable acquire(Contender contender) throws Exception {
    if (!contender.acquire().toCompletableFuture().get(MAX_WAIT.toSeconds(), TimeUnit.SECONDS)) {
      throw new IllegalStateException("a free lease was not granted");
    }
    return () ->
        contender.release().toCompletableFuture().get(MAX_WAIT.toSeconds(), TimeUnit.SECONDS);
  }
}
