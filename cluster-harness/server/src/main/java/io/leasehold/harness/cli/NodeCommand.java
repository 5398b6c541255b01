package io.leasehold.harness.cli;

import static java.util.Objects.requireNonNull;

import io.leasehold.harness.HostPort;
import io.leasehold.harness.node.NodeMain;
import io.leasehold.harness.node.NodeOptions;
import io.leasehold.harness.node.NodeSettings;
import io.leasehold.harness.node.ProcessSettings;
import io.leasehold.raft.MemberConfig;
import io.leasehold.raft.RemoteLeasesConfig;
import io.leasehold.raft.Role;
import io.leasehold.raft.RoleChoice;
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
      "The node is a cluster member with an HTTP API. Nodes can start in any order."
          + " A new cluster serves once"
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
      description = "This node's ID. A member's is in --members, and fixed for its data directory.")
  private String id;

  @Option(
      names = "--members",
      required = true,
      paramLabel = "N1=HOST:PORT,...",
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

  @ArgGroup(exclusive = false)
  private RoleOptions role = new RoleOptions();

  @Option(
      names = {"--insecure", "--insecure-network"},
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
      names = "--auto-replace-after",
      paramLabel = "DURATION",
      description =
          "As the leader, replace a member that has responded with an empty data directory for"
              + " this long (default: never).")
  private @Nullable Duration autoReplaceAfter;

  @Option(
      names = "--bootstrap",
      arity = "1",
      defaultValue = "true",
      paramLabel = "BOOLEAN",
      description =
          "Whether empty members may form a new cluster (default: ${DEFAULT-VALUE}). Set it to"
              + " false once the cluster exists.")
  private boolean bootstrap;

  @Option(
      names = "--fencing-token-floor",
      paramLabel = "TOKEN",
      description =
          "Grant only fencing tokens above this one, permanently. Give all members the same value"
              + " (default: none).")
  private long fencingTokenFloor;

  @Option(
      names = "--log-to",
      defaultValue = "file",
      paramLabel = "TARGET",
      description = "stderr, or file for node.log in --dir (default: ${DEFAULT-VALUE}).")
  private LogTarget logTo;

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
    checkRole();
    RoleChoice choice = new RoleChoice(role.role(), id, members.list());
    DirOption.requireNotOfUp(spec, dir);
    Optional<String> token = Optional.ofNullable(httpTokenFile).map(TokenFile::read);
    return NodeMain.run(
        new ProcessSettings(id, dir, logLevel.name(), logTo == LogTarget.STDERR, endWithStdin),
        () -> {
          choice.log(Optional.of(dir));
          return choice.chosen() == Role.MEMBER
              ? NodeSettings.member(config(), http, token)
              : NodeSettings.client(clientConfig(), http, token);
        },
        spec.commandLine().getOut(),
        spec.commandLine().getErr());
  }

  MemberConfig config() {
    MemberConfig config =
        MemberConfig.of(cluster, id, members.list(), NodeOptions.storeIn(dir))
            .withElectionTimeout(electionTimeout, electionTimeout.multipliedBy(2))
            .withAllowUnsupportedRatis(allowUnsupportedRatis)
            .withBootstrap(bootstrap)
            .withFencingTokenFloor(fencingTokenFloor);
    config = listener ? config.asListener() : config;
    config = insecure ? config.withInsecureNetwork() : config;
    config = tls == null ? config : config.withTls(tls.files());
    config = bindHost == null ? config : config.withBindHost(bindHost);
    config = bindPort == null ? config : config.withBindPort(bindPort);
    config = autoReplaceAfter == null ? config : config.withAutoReplaceAfter(autoReplaceAfter);
    return clientPort == null ? config : clientPort.applyTo(config);
  }

  RemoteLeasesConfig clientConfig() {
    String seeds =
        role.seeds()
            .orElseGet(() -> RoleChoice.seeds(members.list(), requireNonNull(clientPort).port()));
    RemoteLeasesConfig config = RemoteLeasesConfig.of(cluster, seeds).withName(id);
    config = insecure ? config.withInsecureNetwork() : config;
    return tls == null ? config : config.withTls(role.clientTls(tls.files()));
  }

  private void checkRole() {
    if (role.role() == Role.MEMBER
        && members.list().stream().noneMatch(member -> member.id().equals(id))) {
      throw usageError(
          "--id " + id + " is not among the --members; correct it, or pass --role=auto");
    }
    if (clientPort == null && role.role() == Role.AUTO) {
      throw usageError("--role=auto needs --client-port, on which the members serve the clients");
    }
    if (clientPort == null && role.role() == Role.CLIENT && role.seeds().isEmpty()) {
      throw usageError("--role=client has no seeds; pass --connect or --client-port");
    }
    if (tls == null && role.hasClientKey()) {
      throw usageError("--tls-client-key needs --tls-key and --tls-trusted");
    }
  }

  private ParameterException usageError(String message) {
    return new ParameterException(spec.commandLine(), message);
  }

  private enum LogTarget {
    FILE,
    STDERR
  }

  private enum LogLevel {
    DEBUG,
    INFO,
    WARN,
    ERROR
  }
}
