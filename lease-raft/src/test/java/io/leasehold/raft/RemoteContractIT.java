package io.leasehold.raft;

import static org.awaitility.Awaitility.await;

import io.leasehold.LeaseProvider;
import io.leasehold.contract.ContractCluster;
import io.leasehold.contract.LeaseContract;
import io.leasehold.internal.provider.CuttableLink;
import io.leasehold.raft.internal.runtime.ClientRuntime;
import io.leasehold.testing.LocksPerRequest;
import io.leasehold.time.Ticker;
import java.nio.file.Path;
import java.time.Duration;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** The contract on remote clients of three real members. Faults are injected into their sockets. */
@Execution(ExecutionMode.CONCURRENT)
final class RemoteContractIT extends LeaseContract {

  @AutoClose private static ServingCluster members;

  @BeforeAll
  static void start(@TempDir Path directory) {
    members = new ServingCluster(directory, config -> config.withClientRevokers(Set.of("*")));
  }

  @Override
  protected ContractCluster newCluster() {
    return new Clients();
  }

  /** A client with a separate link to each member. */
  private record Client(RemoteLeases leases, List<CuttableLink> links) {}

  private static final class Clients implements ContractCluster {
    private final Map<String, Client> running = new ConcurrentHashMap<>();
    private final CompletableFuture<Void> resumed = new CompletableFuture<>();
    private final List<Client> started = new CopyOnWriteArrayList<>();

    @Override
    public Set<Capability> capabilities() {
      return EnumSet.allOf(Capability.class);
    }

    @Override
    public LeaseProvider node(String name) {
      return client(name).leases();
    }

    private Client client(String name) {
      return running.computeIfAbsent(name, this::connect);
    }

    private Client connect(String name) {
      List<CuttableLink> links = members.clientPorts().stream().map(CuttableLink::to).toList();
      String seeds =
          links.stream()
              .map(link -> link.url().replace("http://", ""))
              .collect(Collectors.joining(","));
      RemoteLeases leases =
          RemoteLeases.connect(
              RemoteLeasesConfig.of(ServingCluster.NAME, seeds).withName(name).withoutDiscovery());
      Client client = new Client(leases, links);
      started.add(client);
      await()
          .pollDelay(Duration.ZERO)
          .atMost(ServingCluster.LIMIT)
          .until(() -> leases.health().toCompletableFuture().join().serves());
      var _ =
          leases.beforeClose(() -> CompletableFuture.completedFuture(running.remove(name, client)));
      return client;
    }

    @Override
    public String reportedName(String node) {
      return "client/" + node;
    }

    @Override
    public void advance(Duration duration) {
      long end = System.nanoTime() + duration.toNanos();
      while (end - System.nanoTime() > 0) {
        LockSupport.parkNanos(end - System.nanoTime());
      }
    }

    @Override
    public Ticker time() {
      return System::nanoTime;
    }

    @Override
    public Duration ttl() {
      return Duration.ofSeconds(3);
    }

    @Override
    public void disconnect(String name) {
      client(name).links().forEach(CuttableLink::cut);
    }

    @Override
    public void deafen(String name) {
      client(name).links().forEach(CuttableLink::deafen);
    }

    @Override
    public void reconnect(String name) {
      client(name).links().forEach(CuttableLink::mend);
    }

    @Override
    public void crash(String name) {
      running.remove(name).links().forEach(CuttableLink::cut);
    }

    /** Blocks the strand, which runs all of a client's requests, responses and timeouts. */
    @Override
    public void pause(String name) {
      ClientRuntime runtime = client(name).leases().runtime();
      CompletableFuture<Void> paused = new CompletableFuture<>();
      runtime.offload(() -> block(runtime, paused));
      paused.join();
    }

    /**
     * Blocks the strand on this thread. Retries if a busy strand runs the task on another thread,
     * which could be an event loop that members share.
     */
    private void block(ClientRuntime runtime, CompletableFuture<Void> paused) {
      Thread own = Thread.currentThread();
      runtime.run(() -> {
        if (Thread.currentThread().equals(own)) {
          paused.complete(null);
          resumed.join();
        } else {
          runtime.offload(() -> block(runtime, paused));
        }
      });
    }

    @Override
    public void resume(String name) {
      resumed.complete(null);
    }

    @Override
    public void close() {
      resumed.complete(null);
      for (Client client : started) {
        client.links().forEach(CuttableLink::mend);
        client.leases().close();
        client.links().forEach(CuttableLink::close);
      }
    }
  }

  @Test
  void locksOfOneOwnerExcludeEachOther() {
    LocksPerRequest.assertExclusive(scene());
  }
}
