package io.leasehold.store.members;

import io.leasehold.store.Member;
import io.leasehold.time.Ticker;
import io.leasehold.time.Timer;
import java.time.Duration;
import java.util.List;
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
  private final Ticker ticker;
  private final Delay pause;

  public Successors(Roster roster, Ticker ticker, Timer timer) {
    this.roster = roster;
    this.ticker = ticker;
    this.pause = new Delay(timer, PAUSE);
  }

  /**
   * Waits until some voters are connected to a quorum without this node. Never fails.
   *
   * @param candidates the other voters that respond to this leader
   * @return those voters; all candidates if they are no quorum or the limit has passed
   */
  public CompletableFuture<Set<String>> await(Set<String> candidates, Duration limit) {
    int quorum = roster.voters().size() / 2 + 1;
    return candidates.size() < quorum
        ? CompletableFuture.completedFuture(candidates)
        : poll(candidates, quorum, ticker.nanos() + limit.toNanos());
  }

  private CompletableFuture<Set<String>> poll(Set<String> candidates, int quorum, long untilNanos) {
    long leftNanos = untilNanos - ticker.nanos();
    if (leftNanos <= 0) {
      return CompletableFuture.completedFuture(candidates);
    }
    Map<String, PeerInfo> answers = new ConcurrentHashMap<>();
    CompletableFuture<Set<String>> found = new CompletableFuture<>();
    List<CompletableFuture<Void>> requests =
        candidates.stream()
            .flatMap(name -> roster.link(name).stream())
            .map(
                link ->
                    link.fetchInfo(Duration.ofNanos(leftNanos))
                        .thenAccept(
                            answer -> {
                              answers.put(link.member().id(), answer);
                              Set<String> able = among(Map.copyOf(answers), quorum);
                              if (!able.isEmpty()) {
                                found.complete(able);
                              }
                            }))
            .toList();
    var unused =
        CompletableFuture.allOf(requests.toArray(CompletableFuture[]::new))
            .whenComplete((done, failure) -> found.complete(Set.of()));
    return found.thenCompose(
        able ->
            able.isEmpty()
                ? pause.then(() -> poll(candidates, quorum, untilNanos))
                : CompletableFuture.completedFuture(able));
  }

  /** Requires both directions, because followers forward their renewals to the leader. */
  static Set<String> among(Map<String, PeerInfo> voters, int quorum) {
    return voters.keySet().stream()
        .filter(
            voter ->
                voters.keySet().stream()
                        .filter(
                            other ->
                                other.equals(voter)
                                    || (reaches(voters, voter, other)
                                        && reaches(voters, other, voter)))
                        .count()
                    >= quorum)
        .collect(Collectors.toSet());
  }

  /** Older versions do not report their connections, and are assumed to have all. */
  private static boolean reaches(Map<String, PeerInfo> voters, String from, String to) {
    PeerInfo info = voters.get(from);
    return info != null
        && info.connected()
            .map(members -> members.keySet().stream().map(Member::id).anyMatch(to::equals))
            .orElse(true);
  }
}
