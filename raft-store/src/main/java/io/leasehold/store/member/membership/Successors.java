package io.leasehold.store.member.membership;

import io.leasehold.store.Member;
import io.leasehold.store.member.peers.MemberLink;
import io.leasehold.store.member.peers.PeerInfo;
import io.leasehold.store.member.peers.Roster;
import io.leasehold.time.Timer;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;

/**
 * Finds the voters that could serve once this leader has left. The leader's own vote would elect
 * any of them, even one that then cannot reach a quorum. Thread-safe.
 */
public final class Successors {

  private static final Duration PAUSE = Duration.ofMillis(50);

  private final Roster roster;
  private final Timer timer;

  public Successors(Roster roster, Timer timer) {
    this.roster = roster;
    this.timer = timer;
  }

  /**
   * Waits until some voters are connected to a quorum without this node. Never fails.
   *
   * @param candidates the other voters that respond to this leader
   * @return those voters. Otherwise all candidates if they are no quorum, or after the limit those
   *     that have responded
   */
  public CompletableFuture<Set<String>> await(Set<String> candidates, Duration limit) {
    int quorum = roster.voters().size() / 2 + 1;
    if (candidates.size() < quorum) {
      return CompletableFuture.completedFuture(candidates);
    }
    Map<String, PeerInfo> answers = new ConcurrentHashMap<>();
    CompletableFuture<Set<String>> found = new CompletableFuture<>();
    var _ =
        timer.schedule(
            limit,
            () -> found.complete(answers.isEmpty() ? candidates : Set.copyOf(answers.keySet())));
    candidates.stream()
        .flatMap(name -> roster.link(name).stream())
        .forEach(link -> poll(link, limit, quorum, answers, found));
    return found;
  }

  /** Polls each voter on its own, so that a silent one does not delay the others. */
  private void poll(
      MemberLink link,
      Duration limit,
      int quorum,
      Map<String, PeerInfo> answers,
      CompletableFuture<Set<String>> found) {
    if (found.isDone()) {
      return;
    }
    var _ =
        link.fetchInfo(limit)
            .thenAccept(answer -> answers.put(link.member().id(), answer))
            .whenComplete((_, _) -> {
              Set<String> able = among(Map.copyOf(answers), quorum);
              if (able.isEmpty()) {
                timer.schedule(PAUSE, () -> poll(link, limit, quorum, answers, found));
              } else {
                found.complete(able);
              }
            });
  }

  /** Requires both directions, because followers forward their renewals to the leader. */
  static Set<String> among(Map<String, PeerInfo> voters, int quorum) {
    return voters.keySet().stream()
        .filter(voter ->
            voters.keySet().stream()
                    .filter(other ->
                        other.equals(voter)
                            || (reaches(voters, voter, other) && reaches(voters, other, voter)))
                    .count()
                >= quorum)
        .collect(Collectors.toSet());
  }

  private static boolean reaches(Map<String, PeerInfo> voters, String from, String to) {
    PeerInfo info = voters.get(from);
    return info != null && info.connected().keySet().stream().map(Member::id).anyMatch(to::equals);
  }
}
