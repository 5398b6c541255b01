package io.leasehold.bench.features;

import io.leasehold.bench.cluster.BenchLog;
import io.leasehold.bench.compare.Contender;
import io.leasehold.bench.compare.Endpoint;
import io.leasehold.bench.compare.MemberClient;
import io.leasehold.bench.compare.Site;
import io.leasehold.bench.compare.Store;
import io.leasehold.bench.process.Commands;
import io.leasehold.harness.process.Patience;
import java.io.IOException;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.ObjectMapper;

/**
 * The JVM of a store's callers, which serves {@link DriverProcess}. It also hosts an embedded
 * member, or starts another store's servers. It uses only Leasehold's public API, so it runs on
 * every build's jar.
 */
final class Driver {

  static final String FAILED = "failed ";

  private static final int STOCK_CALLERS = 200;

  private final Site site;
  private final Endpoint endpoint;
  private final int httpPort;
  private final List<Contender> stock = new ArrayList<>();
  private @Nullable MemberClient stockClient;
  private Scope scope = new Scope();
  private Trial trial = Trial.of(() -> {});

  private Driver(Site site, int httpPort) {
    this.site = site;
    this.endpoint = Store.named(site.store()).open(site);
    this.httpPort = httpPort;
  }

  /** Arguments: the {@link Site} as JSON, and the port of the HTTP API. */
  public static void main(String[] args) {
    BenchLog.quiet();
    try {
      Site site = new ObjectMapper().readValue(args[0], Site.class);
      Commands.serve(new Driver(site, Integer.parseInt(args[1]))::respond);
    } catch (IOException | RuntimeException | LinkageError e) {
      System.out.println("cannot start: " + e);
    } finally {
      ProcessHandle.current().descendants().forEach(ProcessHandle::destroyForcibly);
      Runtime.getRuntime().halt(0);
    }
  }

  private Object respond(String[] words) {
    try {
      switch (words[0]) {
        case "port" -> {
          return endpoint.clientPorts().get(Workload.MAIN_NODE);
        }
        case "serve" -> awaitGrant(Integer.parseInt(words[1]), words[2]);
        case "stock" -> stock(Integer.parseInt(words[1]));
        case "prepare" ->
            trial =
                prepare(
                    Feature.valueOf(words[1]),
                    Via.valueOf(words[2]),
                    Integer.parseInt(words[3]),
                    words[4]);
        case "begin" -> trial.begin().run();
        case "end" -> trial.end().run();
        case "close" -> closeTrial();
        default -> throw new IllegalArgumentException("Unknown command: " + words[0]);
      }
      return true;
    } catch (Exception e) {
      return FAILED + e.toString().replace('\n', ' ');
    }
  }

  private Trial prepare(Feature feature, Via via, int size, String name) throws Exception {
    if (feature == Feature.START) {
      int leader = Patience.until("an election", Trial.LIMIT, endpoint::leader);
      int follower = leader == 2 ? 0 : 2;
      Runnable launch = endpoint.kill(follower);
      return Trial.of(() -> {
        launch.run();
        awaitGrant(follower, name);
      });
    }
    IntFunction<MemberClient> connector =
        via == Via.HTTP ? _ -> new HttpCaller(httpPort) : endpoint::connect;
    if (feature.isLookup() && Store.named(site.store()) instanceof Peer) {
      // Leasehold's callers use the leader too.
      connector =
          _ -> endpoint.connect(Patience.until("an election", Trial.LIMIT, endpoint::leader));
    }
    Workload workload = new Workload(size, name, connector, scope);
    if (via == Via.HTTP && Store.named(site.store()) instanceof Peer peer) {
      int port =
          endpoint.clientPorts().get(Patience.until("an election", Trial.LIMIT, endpoint::leader));
      if (!feature.isLookup()) {
        return workload.cycles(lease -> peer.httpContender(port, lease));
      }
      Records records = new Records(size, name, scope);
      records.acquire(scope.add(endpoint.connect(Workload.MAIN_NODE))::contender);
      return records.lookups(lease -> peer.isHeldOverHttp(port, lease), feature.callers());
    }
    return workload.prepare(feature, site.folder());
  }

  private void closeTrial() {
    Scope ended = scope;
    scope = new Scope();
    trial = Trial.of(() -> {});
    ended.close();
  }

  /** Waits until a new client acquires a lease through a member that may just be starting. */
  private void awaitGrant(int node, String name) {
    AtomicInteger attempts = new AtomicInteger();
    Trial.await("a grant", () -> grants(node, name + attempts.incrementAndGet()));
  }

  private boolean grants(int node, String name) {
    try {
      // Spares the client its pause after a refused connection.
      new Socket(Site.HOST, endpoint.clientPorts().get(node)).close();
      Workload.cycle(scope.add(endpoint.connect(node)).contender(name));
      return true;
    } catch (IOException | CompletionException starting) {
      return false;
    }
  }

  /** Acquires or releases leases until this process holds that many. */
  private void stock(int count) {
    if (stockClient == null) {
      stockClient = endpoint.connect(Workload.MAIN_NODE);
    }
    int held = stock.size();
    while (stock.size() < count) {
      stock.add(stockClient.contender(Feature.STOCK + stock.size()));
    }
    int first = Math.min(held, count);
    Scope.Task acquire =
        i -> Trial.require(Trial.await(stock.get(first + i).acquire()), "a free lease was denied");
    Scope.Task release = i -> Trial.await(stock.get(first + i).release());
    Trial.await(scope.fork(stock.size() - first, STOCK_CALLERS, held < count ? acquire : release));
    stock.subList(count, stock.size()).clear();
  }
}
