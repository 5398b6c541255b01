package io.leasehold.etcd;

import static java.util.stream.Collectors.joining;

import io.leasehold.servers.Programs;
import io.leasehold.servers.ServerProcess;
import io.leasehold.testing.FreePorts;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.Proxy;
import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/**
 * One etcd member on loopback.
 *
 * @param port the client port
 */
public record EtcdProcess(ServerProcess process, String name, int port) implements AutoCloseable {

  /** The condition for tests that need etcd. */
  public static final String IS_ON_THE_PATH = "io.leasehold.etcd.EtcdProcess#isOnThePath";

  public static final String IS_MISSING = "etcd is not on the path";

  public static boolean isOnThePath() {
    return Programs.areInstalled("etcd");
  }

  /** Starts a cluster of one. */
  public static EtcdProcess start(Path directory) {
    return startCluster(directory, 1).getFirst();
  }

  static List<EtcdProcess> startCluster(Path directory, int size) {
    List<Integer> peerPorts = Stream.generate(FreePorts::next).limit(size).toList();
    String cluster =
        peerPorts.stream().map(port -> nameFor(port) + "=" + urlFor(port)).collect(joining(","));
    List<EtcdProcess> members =
        peerPorts.stream().map(port -> startMember(directory, port, cluster)).toList();
    members.forEach(member -> member.process.awaitReady(member::isHealthy));
    return members;
  }

  private static EtcdProcess startMember(Path directory, int peerPort, String cluster) {
    int port = FreePorts.next();
    String name = nameFor(peerPort);
    ServerProcess process =
        ServerProcess.start(
            directory,
            Programs.path("etcd"),
            "--name=" + name,
            "--data-dir=" + directory.resolve(name),
            "--listen-client-urls=" + urlFor(port),
            "--advertise-client-urls=" + urlFor(port),
            "--listen-peer-urls=" + urlFor(peerPort),
            "--initial-advertise-peer-urls=" + urlFor(peerPort),
            "--initial-cluster=" + cluster,
            // A short election timeout allows short TTLs, which must exceed 1.5 such timeouts.
            "--heartbeat-interval=50",
            "--election-timeout=500",
            // The member is never restarted, and slow fsyncs would make short leases expire.
            "--unsafe-no-fsync",
            "--log-level=error");
    return new EtcdProcess(process, name, port);
  }

  private static String nameFor(int peerPort) {
    return "member-" + peerPort;
  }

  private static String urlFor(int port) {
    return "http://127.0.0.1:" + port;
  }

  public String url() {
    return urlFor(port);
  }

  private boolean isHealthy() throws IOException {
    var probe =
        (HttpURLConnection) URI.create(url() + "/health").toURL().openConnection(Proxy.NO_PROXY);
    try {
      return probe.getResponseCode() == HttpURLConnection.HTTP_OK;
    } finally {
      probe.disconnect();
    }
  }

  @Override
  public void close() {
    process.close();
  }
}
