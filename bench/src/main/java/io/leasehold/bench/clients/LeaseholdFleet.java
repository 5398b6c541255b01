package io.leasehold.bench.clients;

import io.leasehold.Lease;
import io.leasehold.LeaseSettings;
import io.leasehold.bench.cluster.ClusterPlan;
import io.leasehold.bench.compare.Certificates;
import io.leasehold.raft.MemberConfig;
import io.leasehold.raft.RaftLeases;
import io.leasehold.raft.RemoteLeases;
import io.leasehold.raft.RemoteLeasesConfig;
import io.leasehold.store.TlsFiles;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * Leasehold with its default configuration. Uses only released API, so that it runs on other
 * builds.
 */
final class LeaseholdFleet implements FleetStore {

  static final String NAME = "leasehold";

  @Override
  public String name() {
    return NAME;
  }

  @Override
  public Server start(ClusterPlan plan, String id, int clientPort, @Nullable Certificates tls) {
    MemberConfig config =
        MemberConfig.of(MemberMain.CLUSTER, id, plan.members(), plan.folder().resolve(id));
    if (tls != null) {
      config = config.withTls(files(tls, id));
    }
    return new Node(RaftLeases.start(config.withClientPort(clientPort)));
  }

  @Override
  public Client connect(String name, String seeds, @Nullable Certificates tls) {
    RemoteLeasesConfig config = RemoteLeasesConfig.of(MemberMain.CLUSTER, seeds).withName(name);
    if (tls != null) {
      config = config.withTls(files(tls, CLIENT_IDENTITY));
    }
    return new Holder(RemoteLeases.connect(config));
  }

  static TlsFiles files(Certificates tls, String name) {
    return new TlsFiles(
        tls.folder().resolve(name + ".key"), tls.folder().resolve(name + ".crt"), tls.ca());
  }

  private record Node(RaftLeases leases) implements Server {
    @Override
    public boolean serves() {
      return leases.health().toCompletableFuture().join().serves();
    }

    @Override
    public boolean leads() {
      return leases.status().role().toString().equals("LEADER");
    }

    @Override
    public long appliedIndex() {
      return leases.status().appliedIndex();
    }

    @Override
    public void close() {
      leases.close();
    }
  }

  private static final class Holder implements Client {
    private final List<Lease> leases = new ArrayList<>();
    private final AtomicInteger held = new AtomicInteger();

    Holder(RemoteLeases client) {
      for (int i = 0; i < LEASES_EACH; i++) {
        leases.add(
            client.lease(LeaseSettings.of(client.name() + "/shard-" + i, client.name(), TTL)));
      }
    }

    @Override
    public void hold(Runnable onLoss) {
      for (Lease lease : leases) {
        var _ =
            lease.onLost(_ -> {
              held.decrementAndGet();
              onLoss.run();
              acquireLater(lease);
            });
        acquire(lease);
      }
    }

    private void acquire(Lease lease) {
      var _ =
          lease
              .acquire()
              .whenComplete((acquired, failure) -> {
                if (failure == null && acquired) {
                  held.incrementAndGet();
                } else {
                  acquireLater(lease);
                }
              });
    }

    private void acquireLater(Lease lease) {
      CompletableFuture.delayedExecutor(1, TimeUnit.SECONDS, Runnable::run)
          .execute(() -> acquire(lease));
    }

    /** Reads only the first lease's deadline, which all leases of the session share. */
    @Override
    public OptionalLong renewedNanos() {
      long now = System.nanoTime();
      long remaining = leases.getFirst().remaining().toNanos();
      return remaining == 0 || held.get() < leases.size()
          ? OptionalLong.empty()
          : OptionalLong.of(now + remaining - VALIDITY.toNanos());
    }
  }
}
