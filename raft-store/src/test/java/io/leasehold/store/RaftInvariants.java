package io.leasehold.store;

import io.leasehold.store.RaftTap.Kind;
import io.leasehold.store.member.patches.RatisInternals;
import java.io.IOException;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.TreeSet;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.server.storage.RaftStorageMetadata;
import org.jspecify.annotations.Nullable;

/**
 * Checks that no server's vote, committed log or membership goes back, even across a restart.
 * Thread-safe.
 */
final class RaftInvariants {

  private final Map<RaftPeerId, Seen> servers = new HashMap<>();
  private final Map<Long, String> leaders = new HashMap<>();
  private final Map<Long, Long> committedTerms = new HashMap<>();
  private final NavigableSet<TermIndex> configurations =
      new TreeSet<>(
          Comparator.comparingLong(TermIndex::getIndex).thenComparingLong(TermIndex::getTerm));

  /** The first violation of each rule. */
  private final Map<String, String> violations = new LinkedHashMap<>();

  /** A server's state at its previous check. */
  private static final class Seen {
    RaftServer.@Nullable Division process;
    RaftStorageMetadata vote = RaftStorageMetadata.getDefault();
    long commitIndex;
    long everCommitted = -1;
    long committedConfiguration = -1;
  }

  synchronized List<String> violations() {
    return violations.entrySet().stream().map(e -> e.getKey() + ": " + e.getValue()).toList();
  }

  /** Learns each term's leader, and which entries are configurations. */
  synchronized void sent(RaftTap.Message message) {
    if (message.kind() == Kind.APPEND) {
      String leader = leaders.computeIfAbsent(message.term(), _ -> message.from());
      require(leader.equals(message.from()), "two leaders", "term " + message.term());
      ((AppendEntriesRequestProto) message.request())
          .getEntriesList().stream()
              .filter(LogEntryProto::hasConfigurationEntry)
              .forEach(entry -> configurations.add(TermIndex.valueOf(entry)));
    }
  }

  /** Checks a server, unless it is closing. */
  void check(RaftServer.Division server) {
    synchronized (RatisInternals.lock(server)) {
      synchronized (this) {
        Seen seen = servers.computeIfAbsent(server.getId(), _ -> new Seen());
        try {
          checkVote(server, seen);
          checkLog(server, seen);
          checkMembership(server, seen);
        } catch (IOException | IllegalStateException e) {
          require(!server.getInfo().isAlive(), "unreadable state", server.getId() + ", " + e);
        }
      }
    }
  }

  private void checkVote(RaftServer.Division server, Seen seen) throws IOException {
    RaftStorageMetadata before = seen.vote;
    RaftStorageMetadata now = server.getRaftLog().loadMetadata();
    boolean mayVote = before.getVotedFor().toString().isEmpty();
    require(
        now.getTerm() > before.getTerm()
            || (now.getTerm() == before.getTerm() && (mayVote || now.equals(before))),
        "vote went back",
        server.getId() + " from " + before + " to " + now);
    require(
        server.getInfo().getCurrentTerm() == now.getTerm(),
        "term is not saved",
        server.getId() + " has " + server.getInfo().getCurrentTerm() + ", but saved " + now);
    seen.vote = now;
  }

  private void checkLog(RaftServer.Division server, Seen seen) {
    RaftLog log = server.getRaftLog();
    long commitIndex = log.getLastCommittedIndex();
    // The commit index is not durable, but the entries are.
    require(
        !server.equals(seen.process) || commitIndex >= seen.commitIndex,
        "commit index went back",
        server.getId() + " from " + seen.commitIndex + " to " + commitIndex);
    seen.process = server;
    seen.commitIndex = commitIndex;
    seen.everCommitted = Math.max(seen.everCommitted, commitIndex);
    require(
        end(log) >= seen.everCommitted,
        "committed entry is lost",
        server.getId() + " ends at " + end(log) + ", before " + seen.everCommitted);
    for (long index = 0; index <= seen.everCommitted; index++) {
      TermIndex entry = log.getTermIndex(index); // null once it is purged
      if (entry != null) {
        long term = committedTerms.computeIfAbsent(index, _ -> entry.getTerm());
        require(
            term == entry.getTerm(),
            "committed entry differs",
            server.getId() + " has " + entry + " instead of term " + term);
      }
    }
  }

  private void checkMembership(RaftServer.Division server, Seen seen) {
    RaftLog log = server.getRaftLog();
    long used = server.getRaftConf().getLogEntryIndex();
    String uses = server.getId() + " uses the configuration of entry " + used;
    require(
        used >= seen.committedConfiguration,
        "committed membership went back",
        uses + " after that of " + seen.committedConfiguration);
    if (used <= seen.everCommitted) {
      seen.committedConfiguration = Math.max(seen.committedConfiguration, used);
    }
    for (TermIndex entry : configurations) {
      require(
          entry.getIndex() <= used || !log.contains(entry),
          "membership is behind the log",
          uses + ", but has " + entry);
    }
    require(used <= end(log), "membership is beyond the log", uses + ", but ends at " + end(log));
  }

  private static long end(RaftLog log) {
    return Math.max(log.getNextIndex() - 1, log.getSnapshotIndex());
  }

  private void require(boolean holds, String rule, String detail) {
    if (!holds) {
      violations.putIfAbsent(rule, detail);
    }
  }
}
