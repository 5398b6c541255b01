package io.leasehold.bench.peers;

import io.leasehold.harness.process.FreePorts;
import io.leasehold.harness.process.Program;
import java.net.URI;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntFunction;

/** Three etcd processes on loopback with their defaults, so with their logs synced to disk. */
public record EtcdServers(List<URI> endpoints, PeerProcesses processes) implements AutoCloseable {

  private static final int MEMBERS = 3;

  public static EtcdServers start(Path folder) {
    return start(folder, "http", member -> List.of());
  }

  /** Starts the servers with a URL scheme and extra flags for each member. */
  public static EtcdServers start(Path folder, String scheme, IntFunction<List<String>> flags) {
    List<Integer> ports = FreePorts.find(2 * MEMBERS);
    List<URI> endpoints = new ArrayList<>();
    List<String> peers = new ArrayList<>();
    for (int i = 0; i < MEMBERS; i++) {
      endpoints.add(URI.create(url(scheme, ports.get(i))));
      peers.add("m" + i + "=" + url(scheme, ports.get(MEMBERS + i)));
    }
    EtcdServers servers = new EtcdServers(List.copyOf(endpoints), new PeerProcesses(folder));
    try {
      for (int i = 0; i < MEMBERS; i++) {
        servers.launch(
            folder,
            "m" + i,
            url(scheme, ports.get(i)),
            url(scheme, ports.get(MEMBERS + i)),
            peers,
            flags.apply(i));
      }
      return servers;
    } catch (RuntimeException e) {
      servers.close();
      throw e;
    }
  }

  private void launch(
      Path folder,
      String name,
      String client,
      String peer,
      List<String> peers,
      List<String> flags) {
    Program etcd =
        Program.of(
            "etcd",
            "--name=" + name,
            "--data-dir=" + folder.resolve(name),
            "--listen-client-urls=" + client,
            "--advertise-client-urls=" + client,
            "--listen-peer-urls=" + peer,
            "--initial-advertise-peer-urls=" + peer,
            "--initial-cluster=" + String.join(",", peers),
            "--initial-cluster-state=new",
            "--log-level=error",
            flags);
    processes.start(name, etcd);
  }

  private static String url(String scheme, int port) {
    return scheme + "://127.0.0.1:" + port;
  }

  @Override
  public void close() {
    processes.close();
  }
}
