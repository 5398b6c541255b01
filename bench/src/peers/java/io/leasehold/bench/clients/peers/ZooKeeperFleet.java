package io.leasehold.bench.clients.peers;

import io.leasehold.bench.clients.FleetStore;
import io.leasehold.bench.cluster.ClusterPlan;
import io.leasehold.bench.compare.Certificates;
import io.leasehold.harness.process.FreePorts;
import io.leasehold.store.Member;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import javax.security.sasl.SaslException;
import org.apache.zookeeper.client.ZKClientConfig;
import org.apache.zookeeper.server.ZooKeeperServer;
import org.apache.zookeeper.server.admin.AdminServer.AdminServerException;
import org.apache.zookeeper.server.quorum.QuorumPeer;
import org.apache.zookeeper.server.quorum.QuorumPeerConfig.ConfigException;
import org.apache.zookeeper.server.quorum.QuorumPeerMain;
import org.jspecify.annotations.Nullable;

/**
 * ZooKeeper on Netty, with the timeouts of its sample configuration. The system property {@code
 * syncLimit} overrides that setting.
 */
public final class ZooKeeperFleet implements FleetStore {

  private static final String SHARED_SETTINGS = "ensemble.cfg";

  @Override
  public String name() {
    return "zookeeper";
  }

  @Override
  public void prepare(ClusterPlan plan, @Nullable Certificates tls) throws IOException {
    List<String> lines =
        new ArrayList<>(
            List.of(
                "tickTime=2000",
                "initLimit=10",
                "admin.enableServer=false",
                // No connection limit per address, because all clients have the same one.
                "maxClientCnxns=0",
                "serverCnxnFactory=org.apache.zookeeper.server.NettyServerCnxnFactory"));
    List<String> identities = new ArrayList<>(List.of(CLIENT_IDENTITY));
    int number = 0;
    for (Member member : plan.members()) {
      number++;
      lines.add("server." + number + "=" + member.address() + ":" + FreePorts.find(1).getFirst());
      Path data = Files.createDirectory(plan.folder().resolve(member.id()));
      Files.writeString(data.resolve("myid"), Integer.toString(number));
      identities.add(member.id());
    }
    Files.write(plan.folder().resolve(SHARED_SETTINGS), lines);
    if (tls != null) {
      // PEM, as for Leasehold: PKCS12 would add a key derivation to each load.
      for (String name : identities) {
        Files.writeString(
            tls.folder().resolve(name + ".pem"),
            Files.readString(tls.folder().resolve(name + ".key"))
                + Files.readString(tls.folder().resolve(name + ".crt")));
      }
    }
  }

  @Override
  public Server start(ClusterPlan plan, String id, int clientPort, @Nullable Certificates tls)
      throws IOException {
    List<String> lines =
        new ArrayList<>(Files.readAllLines(plan.folder().resolve(SHARED_SETTINGS)));
    lines.add("syncLimit=" + Integer.getInteger("syncLimit", 5));
    String port = tls == null ? "clientPort" : "secureClientPort";
    lines.addAll(
        List.of(
            "dataDir=" + plan.folder().resolve(id),
            port + "=" + clientPort,
            port + "Address=127.0.0.1"));
    if (tls != null) {
      lines.add("sslQuorum=true");
      for (String prefix : List.of("ssl.", "ssl.quorum.")) {
        lines.add(prefix + "clientAuth=need");
        keyStores(tls, id).forEach((key, value) -> lines.add(prefix + key + "=" + value));
      }
    }
    Path settings = Files.write(plan.folder().resolve(id + ".cfg"), lines);
    Node node = new Node();
    new Thread(() -> node.run(settings), "zookeeper").start();
    return node;
  }

  @Override
  public Client connect(String name, String seeds, @Nullable Certificates tls) {
    ZKClientConfig config = new ZKClientConfig();
    config.setProperty("zookeeper.clientCnxnSocket", "org.apache.zookeeper.ClientCnxnSocketNetty");
    if (tls != null) {
      config.setProperty("zookeeper.client.secure", "true");
      keyStores(tls, CLIENT_IDENTITY)
          .forEach((key, value) -> config.setProperty("zookeeper.ssl." + key, value));
    }
    return new ZooKeeperHolder(name, seeds, config);
  }

  private static Map<String, String> keyStores(Certificates tls, String name) {
    return Map.of(
        "keyStore.location",
        tls.folder().resolve(name + ".pem").toString(),
        "keyStore.type",
        "PEM",
        "trustStore.location",
        tls.ca().toString(),
        "trustStore.type",
        "PEM");
  }

  private static final class Node extends QuorumPeerMain implements Server {
    private final CompletableFuture<QuorumPeer> peer = new CompletableFuture<>();

    void run(Path settings) {
      try {
        initializeAndRun(new String[] {settings.toString()});
      } catch (IOException | ConfigException | AdminServerException | RuntimeException e) {
        System.err.println("ZooKeeper cannot start: " + e);
        Runtime.getRuntime().halt(1);
      }
    }

    @Override
    protected QuorumPeer getQuorumPeer() throws SaslException {
      peer.complete(super.getQuorumPeer());
      return peer.join();
    }

    @Override
    public boolean serves() {
      ZooKeeperServer server = peer.join().getActiveServer();
      return server != null && server.isRunning();
    }

    @Override
    public boolean leads() {
      return serves() && peer.join().getPeerState() == QuorumPeer.ServerState.LEADING;
    }

    @Override
    public long appliedIndex() {
      return peer.join().getLastLoggedZxid();
    }
  }
}
