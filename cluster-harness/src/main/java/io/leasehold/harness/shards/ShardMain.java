package io.leasehold.harness.shards;

import static java.util.stream.Collectors.toMap;

import io.leasehold.internal.text.DurationText;
import io.leasehold.raft.MemberConfig;
import io.leasehold.raft.RaftLeases;
import io.leasehold.server.HostPort;
import io.leasehold.server.MemberList;
import io.leasehold.server.node.NodeLog;
import io.leasehold.store.Member;
import io.leasehold.time.ExecutorTimer;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.Callable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * Runs one node as a process. Prints {@code ready} once it accepts requests, and shuts down
 * gracefully when standard input closes.
 */
@Command(name = "shards", description = "One node of the shard coordinator example.")
@SuppressWarnings("NullAway.Init") // picocli fills the fields
public final class ShardMain implements Callable<Integer> {

  /** The interval for logging which leases the node holds. Tests see only these samples. */
  private static final Duration LOG_INTERVAL = Duration.ofMillis(20);

  @Option(names = "--id", required = true)
  private String id;

  @Option(names = "--members", required = true, description = "n1=host:port,… of the lease store")
  private String members;

  @Option(names = "--http", required = true, description = "n1=host:port,… of this example")
  private String http;

  @Option(names = "--dir", required = true, description = "data directory")
  private Path folder;

  @Option(names = "--events", required = true, description = "event log file")
  private Path events;

  @Option(names = "--ttl", required = true, description = "TTL of all leases")
  private String ttl;

  /** Runs one node until its standard input ends. */
  public static void main(String[] arguments) {
    Runtime.getRuntime().halt(new CommandLine(new ShardMain()).execute(arguments));
  }

  @Override
  public Integer call() throws IOException {
    NodeLog.toFile(folder.resolve(NodeLog.FILE), "INFO");
    List<Member> all = MemberList.parse(members);
    ShardSettings settings =
        new ShardSettings(all.stream().map(Member::id).toList(), DurationText.parseMillis(ttl));
    HttpPeers peers = new HttpPeers(addresses(), settings.ttl());
    ShardLog log = new ShardLog(id, System::nanoTime, new ShardEventFile(events));
    try (RaftLeases leases =
            RaftLeases.start(MemberConfig.of("shards", id, all, folder.resolve("store")));
        ExecutorTimer timer = new ExecutorTimer("shards");
        ShardNode node =
            ShardNode.start(id, settings, leases, timer, peers, log, new SplittableRandom());
        ShardServer server = ShardServer.start(peers.address(id), node)) {
      logRoles(node, timer);
      System.out.println("ready at " + server.at());
      System.in.transferTo(OutputStream.nullOutputStream());
    }
    return 0;
  }

  private Map<String, HostPort> addresses() {
    return Member.parseAll(http).stream()
        .collect(toMap(Member::id, member -> new HostPort(member.host(), member.port())));
  }

  private static void logRoles(ShardNode node, ExecutorTimer timer) {
    node.logRoles();
    var _ = timer.schedule(LOG_INTERVAL, () -> logRoles(node, timer));
  }
}
