package io.leasehold.harness.cli;

import io.leasehold.harness.HostPort;
import io.leasehold.harness.node.NodeMain;
import io.leasehold.harness.node.NodeOptions;
import io.leasehold.harness.node.NodeSecurity;
import io.leasehold.store.StoreConfig;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** Runs one node. */
@Command(
    name = "node",
    mixinStandardHelpOptions = true,
    description = {
      "Run one node of a cluster until Ctrl-C or SIGTERM.",
      "The node is a cluster member with an HTTP API, and logs to node.log in its"
          + " data directory. Nodes can start in any order. A new cluster serves once"
          + " all members have started, an existing one once a quorum is running. A node"
          + " with an empty data directory waits to be added if the cluster already exists."
    })
final class NodeCommand implements Callable<Integer> {

  static final String DEFAULT_CLUSTER = "leasehold";

  @Spec private CommandSpec spec;

  @Option(
      names = "--id",
      required = true,
      paramLabel = "ID",
      description = "This node's ID, one of --members. Fixed for the life of the data directory.")
  private String id;

  @Option(
      names = "--members",
      required = true,
      paramLabel = "N1=HOST:PORT,…",
      description =
          "All members, including this node. A new cluster needs the same list on every node.")
  private CommandText.Members members;

  @Option(
      names = "--dir",
      required = true,
      paramLabel = "DIR",
      description = "Data directory; created if missing.")
  private Path dir;

  @Option(
      names = "--http",
      required = true,
      paramLabel = "HOST:PORT",
      description = {
        "Address of the HTTP API. A port alone means loopback; port 0 picks a free"
            + " port. A non-loopback address requires --http-token-file."
      })
  private HostPort http;

  @Option(
      names = "--http-token-file",
      paramLabel = "FILE",
      description =
          "File with the bearer token required for changes over HTTP. Pass it to other"
              + " commands as --token-file.")
  private @Nullable Path httpTokenFile;

  @Option(
      names = "--bind-host",
      paramLabel = "HOST",
      description = "Address to listen on for Raft traffic (default: this node's in --members).")
  private @Nullable String bindHost;

  @Option(
      names = "--bind-port",
      paramLabel = "PORT",
      description = "Port to listen on for Raft traffic (default: this node's in --members).")
  private @Nullable Integer bindPort;

  @Option(
      names = "--allow-unsupported-ratis",
      description = "Start even with an Apache Ratis version whose safety has not been verified.")
  private boolean allowUnsupportedRatis;

  @ArgGroup(exclusive = false)
  private @Nullable TlsOptions tls;

  @ArgGroup(exclusive = false)
  private @Nullable ClientPortOptions clientPort;

  @Option(
      names = "--insecure",
      description =
          "Allow plaintext Raft and client traffic on non-loopback addresses. Anyone who can"
              + " reach them can revoke leases and change the membership.")
  private boolean insecure;

  @Option(
      names = "--cluster",
      defaultValue = DEFAULT_CLUSTER,
      paramLabel = "NAME",
      description = "The cluster's name, the same on every node (default: ${DEFAULT-VALUE}).")
  private String cluster;

  @Option(
      names = "--listener",
      description =
          "Join as a non-voting member, which still serves requests. Fixed for the"
              + " life of the data directory.")
  private boolean listener;

  @Option(
      names = "--election-timeout",
      defaultValue = "500ms",
      paramLabel = "DURATION",
      description =
          "Minimum election timeout; the maximum is twice this (default: ${DEFAULT-VALUE}).")
  private Duration electionTimeout;

  @Option(
      names = "--log-level",
      defaultValue = "INFO",
      paramLabel = "LEVEL",
      description = "DEBUG, INFO, WARN or ERROR (default: ${DEFAULT-VALUE}).")
  private LogLevel logLevel;

  @Option(
      names = "--end-with-stdin",
      hidden = true,
      description = "Exit when stdin closes, which means that the parent process has exited.")
  private boolean endWithStdin;

  @SuppressWarnings("NullAway.Init") // picocli fills the fields
  NodeCommand() {}

  @Override
  public Integer call() {
    if (members.list().stream().noneMatch(member -> member.id().equals(id))) {
      throw new ParameterException(
          spec.commandLine(), "--id " + id + " is not among the --members");
    }
    DirOption.requireNotOfUp(spec, dir);
    NodeOptions options =
        new NodeOptions(
            cluster,
            id,
            members.list(),
            dir,
            http,
            electionTimeout,
            listener,
            new NodeSecurity(
                Optional.ofNullable(tls).map(TlsOptions::files),
                insecure,
                Optional.ofNullable(httpTokenFile).map(TokenFile::read)),
            this::withOverrides);
    return NodeMain.run(
        options,
        logLevel.name(),
        endWithStdin,
        spec.commandLine().getOut(),
        spec.commandLine().getErr());
  }

  private StoreConfig withOverrides(StoreConfig store) {
    StoreConfig bound =
        store
            .withBindHost(bindHost == null ? store.bindHost() : bindHost)
            .withBindPort(bindPort == null ? store.bindPort() : bindPort)
            .withAllowUnsupportedRatis(allowUnsupportedRatis);
    return clientPort == null ? bound : bound.withClientPort(clientPort.config());
  }

  private enum LogLevel {
    DEBUG,
    INFO,
    WARN,
    ERROR
  }
}
