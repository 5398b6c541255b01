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
import java.util.function.IntUnaryOperator;
import java.util.stream.IntStream;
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
    return startCluster(
        directory, Stream.generate(FreePorts::next).limit(size).toList(), port -> port);
  }

  /**
   * @param advertised maps a member's client port to the one that it advertises
   */
  static List<EtcdProcess> startCluster(
      Path directory, List<Integer> ports, IntUnaryOperator advertised) {
    List<Integer> peerPorts = Stream.generate(FreePorts::next).limit(ports.size()).toList();
    String cluster =
        peerPorts.stream().map(port -> nameFor(port) + "=" + urlFor(port)).collect(joining(","));
    List<EtcdProcess> members =
        IntStream.range(0, ports.size())
            .mapToObj(i ->
                startMember(
                    directory,
                    ports.get(i),
                    advertised.applyAsInt(ports.get(i)),
                    peerPorts.get(i),
                    cluster))
            .toList();
    members.forEach(member -> member.process.awaitReady(member::isHealthy));
    return members;
  }

  private static EtcdProcess startMember(
      Path directory, int port, int advertisedPort, int peerPort, String cluster) {
    String name = nameFor(peerPort);
    ServerProcess process =
        ServerProcess.start(
            directory,
            Programs.path("etcd"),
            "--name=" + name,
            "--data-dir=" + directory.resolve(name),
            "--listen-client-urls=" + urlFor(port),
            "--advertise-client-urls=" + urlFor(advertisedPort),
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

  /** Starts a gRPC proxy to this member, which lists itself as the cluster's only member. */
  EtcdProcess startProxy(Path directory) {
    int proxyPort = FreePorts.next();
    ServerProcess started =
        ServerProcess.start(
            directory,
            Programs.path("etcd"),
            "grpc-proxy",
            "start",
            "--endpoints=" + url(),
            "--data-dir=" + directory.resolve("proxy"),
            "--listen-addr=127.0.0.1:" + proxyPort,
            "--advertise-client-url=" + urlFor(proxyPort));
    EtcdProcess proxy = new EtcdProcess(started, "proxy", proxyPort);
    started.awaitReady(proxy::isHealthy);
    return proxy;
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
