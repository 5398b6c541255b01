package io.leasehold.store.member.patches.election;

import io.leasehold.store.member.patches.ServerView;
import java.util.HashMap;
import java.util.Map;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;

/**
 * Lets only one of two simultaneous candidates with equal logs pass its pre-vote. Thread-safe.
 *
 * <p>Followers of a silent leader often time out within a long round trip of each other. Each would
 * grant the other's pre-vote, and they would split the vote. So a candidate rejects a rival with a
 * greater id. It does so once per term, because it may be unable to win itself.
 */
public final class TiedPreVotes {

  private final ServerView server;

  /** The term in which each voter was last rejected. */
  private final Map<RaftPeerId, Long> rejected = new HashMap<>();

  public TiedPreVotes(ServerView server) {
    this.server = server;
  }

  /** Decides a pre-vote for a {@link PreVoteFilter}. */
  public synchronized boolean losesTie(RequestVoteRequestProto request) {
    if (!server.isBound()) {
      return false;
    }
    RaftServer.Division self = server.division();
    RaftPeerId rival = RaftPeerId.valueOf(request.getServerRequest().getRequestorId());
    Long term = server.term();
    rejected.values().removeIf(earlier -> !earlier.equals(term));
    return self.getInfo().isCandidate()
        && self.getRaftConf().getPeer(rival) != null
        && self.getId().toString().compareTo(rival.toString()) < 0
        && TermIndex.valueOf(request.getCandidateLastEntry()).equals(server.lastEntry())
        && rejected.put(rival, term) == null;
  }
}
