package io.leasehold.store.member.peers;

import io.leasehold.store.Member;
import io.leasehold.time.Ticker;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.stream.Stream;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftPeerId;

/**
 * Finds a member that does not respond at its saved address. It tries the address in this node's
 * list and those that other members report, and accepts one only if the member's own data directory
 * responds there. Thread-safe.
 *
 * <p>A saved address that is also in the list is never replaced: it may be this node's own route to
 * the member, such as a proxy.
 */
public final class MemberLocator {

  static final Duration PAUSE = Duration.ofSeconds(2);

  private final List<Member> listed;
  private final Function<Member, CompletableFuture<PeerInfo>> probe;
  private final BiConsumer<RaftPeerId, Member> found;
  private final Ticker ticker;
  private final Map<String, RaftGroup> reports = new ConcurrentSkipListMap<>();
  private final Map<String, Attempt> attempts = new ConcurrentHashMap<>();

  private record Attempt(int number, long nanos) {}

  /**
   * @param found receives a peer's new address, on the thread that completes the probe
   */
  public MemberLocator(
      List<Member> listed,
      Function<Member, CompletableFuture<PeerInfo>> probe,
      BiConsumer<RaftPeerId, Member> found,
      Ticker ticker) {
    this.listed = listed;
    this.probe = probe;
    this.found = found;
    this.ticker = ticker;
  }

  /** Records the addresses that a member uses. */
  public void reported(String member, RaftGroup group) {
    reports.put(member, group);
  }

  /** Forgets former members. */
  public void retain(Collection<String> members) {
    reports.keySet().retainAll(members);
    attempts.keySet().retainAll(members);
  }

  /** Notes that a member has responded at its saved address. */
  public void reached(String member) {
    attempts.remove(member);
  }

  /** Tries the next other address of a member that has not responded. */
  public void missed(ConfiguredMember member) {
    List<Member> candidates = candidates(member);
    Attempt last = attempts.get(member.member().id());
    if (candidates.isEmpty() || (last != null && ticker.nanos() - last.nanos() < PAUSE.toNanos())) {
      return;
    }
    int number = last == null ? 0 : (last.number() + 1) % candidates.size();
    attempts.put(member.member().id(), new Attempt(number, ticker.nanos()));
    Member candidate = candidates.get(number);
    var _ =
        probe
            .apply(candidate)
            .thenAccept(answer -> {
              if (answer.peer().equals(member.peer())) {
                found.accept(member.peer(), candidate);
              }
            });
  }

  private List<Member> candidates(ConfiguredMember missing) {
    Member saved = missing.member();
    if (listed.contains(saved)) {
      return List.of();
    }
    Stream<Member> reported =
        reports.values().stream()
            .flatMap(group -> Stream.ofNullable(group.getPeer(missing.peer())))
            .map(peer -> Member.at(saved.id(), peer.getAddress()));
    return Stream.concat(listed.stream().filter(each -> each.id().equals(saved.id())), reported)
        .filter(each -> !each.equals(saved))
        .distinct()
        .toList();
  }
}
