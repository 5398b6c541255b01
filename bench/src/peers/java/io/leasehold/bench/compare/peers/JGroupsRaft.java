package io.leasehold.bench.compare.peers;

import io.leasehold.bench.compare.Contender;
import io.leasehold.bench.compare.Endpoint;
import io.leasehold.bench.compare.Scenario;
import io.leasehold.bench.compare.Site;
import io.leasehold.bench.compare.Store;
import io.leasehold.bench.peers.JGroupsContender;
import io.leasehold.bench.peers.JGroupsMember;
import io.leasehold.harness.process.Patience;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** Three embedded jgroups-raft members with synced logs. */
public final class JGroupsRaft implements Store {

  private static final List<String> NAMES = List.of("n1", "n2", "n3");
  private static final Duration START_TIMEOUT = Duration.ofSeconds(45);

  @Override
  public String name() {
    return "jgroups";
  }

  @Override
  public boolean supports(Scenario scenario) {
    return !scenario.isRemote();
  }

  @Override
  public boolean isEmbedded() {
    return true;
  }

  @Override
  public Endpoint open(Site site) {
    JGroupsMember member = join(site);
    return new Endpoint() {
      @Override
      public Contender contender(int connection, String lease, String owner) {
        return new JGroupsContender(member.replica(), lease, owner);
      }

      @Override
      public Optional<Integer> leader() {
        return Optional.of(NAMES.indexOf(String.valueOf(member.replica().leader())))
            .filter(node -> node >= 0 && member.channel().getView().size() == Site.NODES);
      }
    };
  }

  /** Joins in order: members that start together form separate groups, which are slow to merge. */
  private static JGroupsMember join(Site site) {
    if (site.worker() > 0) {
      Path previous = site.folder().resolve("joined" + (site.worker() - 1));
      Patience.until(
          "the previous member", START_TIMEOUT, () -> Optional.of(previous).filter(Files::exists));
    }
    // The other stores disable Nagle's algorithm by default.
    JGroupsMember member =
        JGroupsMember.start(
            site.worker(), site.folder(), site.ports(), tcp -> tcp.tcpNodelay(true));
    try {
      Files.createFile(site.folder().resolve("joined" + site.worker()));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return member;
  }
}
