package io.leasehold.bench.features;

import io.leasehold.bench.compare.Contender;
import io.leasehold.bench.compare.LeaseholdClient;
import io.leasehold.bench.compare.MemberClient;
import io.leasehold.bench.compare.RecipeLock;
import io.leasehold.bench.compare.RecipeLock.Access;
import io.leasehold.bench.compare.Site;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.function.IntFunction;

/**
 * Prepares a feature's trial on any store's clients.
 *
 * @param name a new prefix for leases
 * @param connector connects a client to the member with this number
 */
record Workload(int size, String name, IntFunction<MemberClient> connector, Scope scope) {

  /** The member of a single client. In Leasehold's cluster it leads. */
  static final int MAIN_NODE = 1;

  private static final int WRITER_SHARE = 4;
  private static final int GRANTS = 50;
  private static final int LISTINGS = 5;

  /** Leasehold's member filters at most 999 names for one client. */
  private static final int WATCHING_CLIENTS = 20;

  private static final int CYCLES_BESIDE_WATCHES = 200;

  /** A blocking call that waits for access, and returns the step that gives it up. */
  private interface Wait {
    AutoCloseable acquire(MemberClient client, int index) throws Exception;
  }

  Trial prepare(Feature feature, Path folder) throws Exception {
    return switch (feature) {
      case LOCKS -> cycles(connect()::contender);
      case TIMED -> cycles(leasehold()::timed);
      case QUEUE -> waiters(1, (client, _) -> queue(client.contender(name)));
      case SEMAPHORE -> waiters(RecipeLock.PERMITS, (client, _) -> recipe(client, Access.PERMIT));
      case READ_WRITE ->
          waiters(
              1, (client, i) -> recipe(client, i % WRITER_SHARE == 0 ? Access.WRITE : Access.READ));
      case WATCHES -> watches();
      case BESIDE_WATCHES -> besideWatches();
      case PARTITIONS -> new Tasks(size, name, scope).partitions(leasehold(), leasehold());
      case JOBS -> new Tasks(size, name, scope).jobs(leasehold());
      case CHECKPOINT_SAVES, SINGLE_SAVES ->
          new Records(size, name, scope).saves(leasehold(), feature.callers());
      case CHECKPOINT_READS, SINGLE_READS ->
          new Records(size, name, scope).reads(connect(), feature.callers());
      case LOOKUPS, SINGLE_LOOKUPS ->
          new Records(size, name, scope).lookups(connect(), feature.callers());
      case JOB_LISTING -> new Records(size, name, scope).jobListing(leasehold());
      case LISTING -> listing();
      case BACKUP -> backup(folder.resolve(name));
      case STATUS, RUN, START -> throw new IllegalArgumentException(feature + " needs a process");
    };
  }

  static void cycle(Contender contender) {
    Trial.require(Trial.await(contender.acquire()), "a free lease was denied");
    var _ = Trial.await(contender.release());
  }

  private static AutoCloseable queue(Contender contender) {
    Trial.require(Trial.await(contender.acquire(Trial.LIMIT)), "a waiter was not served");
    return () -> Trial.await(contender.release());
  }

  private AutoCloseable recipe(MemberClient client, Access access) throws Exception {
    return client.recipeLock(name).acquire(access, Trial.LIMIT);
  }

  /** Returns a client whose connection and session are open. */
  private MemberClient connect(int node, int index) {
    MemberClient client = scope.add(connector.apply(node));
    cycle(client.contender("first-" + name + index));
    return client;
  }

  private MemberClient connect() {
    return connect(MAIN_NODE, -1);
  }

  private LeaseholdClient leasehold() {
    return (LeaseholdClient) connect();
  }

  private List<MemberClient> connectAll(int count) {
    MemberClient[] clients = new MemberClient[count];
    scope.forEach(count, i -> clients[i] = connect(i % Site.NODES, i));
    return List.of(clients);
  }

  Trial cycles(Function<String, Contender> contenders) {
    return Trial.of(() -> scope.forEach(size, i -> cycle(contenders.apply(name + i))));
  }

  /** All waiters arrive while the lease is held. Then each releases as soon as it is served. */
  private Trial waiters(int holders, Wait wait) throws Exception {
    MemberClient holder = connect();
    List<MemberClient> clients = connectAll(size);
    List<AutoCloseable> held = new ArrayList<>();
    for (int i = 0; i < holders; i++) {
      held.add(wait.acquire(holder, 0));
    }
    List<CompletableFuture<Void>> served = new ArrayList<>();
    return new Trial(
        () -> {
          served.add(scope.fork(size, size, i -> wait.acquire(clients.get(i), i).close()));
          Trial.await(
              "the waiters' arrival",
              () -> served.getFirst().isDone() || contenders(holder) >= holders + size);
        },
        () -> {
          for (AutoCloseable hold : held) {
            hold.close();
          }
          Trial.await(served.getFirst());
        });
  }

  private int contenders(MemberClient client) {
    try {
      return client.contenders(name);
    } catch (Exception e) {
      throw new CompletionException(e);
    }
  }

  private Trial watches() throws Exception {
    Contender contender = connect().contender(name);
    List<AtomicInteger> grants = watch(Collections.nCopies(size, connect()), contender);
    return Trial.of(() -> {
      int seen = grants.stream().mapToInt(AtomicInteger::get).sum();
      for (int i = 0; i < GRANTS; i++) {
        cycle(contender);
      }
      Trial.await(
          "the events",
          () -> grants.stream().mapToInt(AtomicInteger::get).sum() >= seen + size * GRANTS);
    });
  }

  private Trial besideWatches() throws Exception {
    MemberClient client = connect();
    List<MemberClient> watchers = connectAll(WATCHING_CLIENTS);
    scope.forEach(size, i -> watchers.get(i % WATCHING_CLIENTS).watch(name + i, () -> {}));
    // Once a client's last watch works, its earlier ones do too.
    var _ = watch(watchers, client.contender(name));
    Contender contender = client.contender(name + "unwatched");
    return Trial.of(() -> {
      for (int i = 0; i < CYCLES_BESIDE_WATCHES; i++) {
        cycle(contender);
      }
    });
  }

  /** Opens a watch on each client, and returns their counts of grants once they all work. */
  private List<AtomicInteger> watch(List<MemberClient> clients, Contender contender)
      throws Exception {
    List<AtomicInteger> grants = new ArrayList<>();
    for (MemberClient client : clients) {
      AtomicInteger count = new AtomicInteger();
      client.watch(name, count::incrementAndGet);
      grants.add(count);
    }
    Trial.await(
        "the first events",
        () -> {
          cycle(contender);
          return grants.stream().allMatch(count -> count.get() > 0);
        });
    return grants;
  }

  private Trial listing() {
    MemberClient client = connect();
    return Trial.of(() -> {
      for (int i = 0; i < LISTINGS; i++) {
        int listed = client.list(Feature.STOCK);
        Trial.require(listed == size, "listed " + listed + " of " + size + " leases");
      }
    });
  }

  private Trial backup(Path file) {
    MemberClient client = connect();
    return Trial.of(() -> client.backup(file));
  }
}
