package io.leasehold.store.member.membership;

import io.leasehold.internal.concurrent.Futures;
import io.leasehold.store.Member;
import io.leasehold.store.config.StoreConfig;
import io.leasehold.store.member.connections.MemberFailures.OutdatedMemberException;
import io.leasehold.store.member.patches.HostResolverProvider;
import io.leasehold.store.member.peers.Delay;
import io.leasehold.store.member.peers.MemberLink;
import io.leasehold.store.member.peers.PeerInfo;
import io.leasehold.store.member.peers.Roster;
import io.leasehold.store.member.storage.PeerIdentity;
import io.leasehold.store.protocol.ProposeException;
import io.leasehold.store.tls.PlaintextCheck;
import io.leasehold.time.Timer;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Checks whether a node can be added to the cluster. Thread-safe. */
public final class JoinCheck {

  private static final Duration ANSWER_LIMIT = Duration.ofSeconds(1);

  /** Bounds the time that a new node has to discover the cluster. */
  private static final int ASKED_AT_MOST = 50;

  private static final Duration PAUSE = Duration.ofMillis(100);

  private final StoreConfig config;
  private final Membership membership;
  private final Roster roster;
  private final Delay pause;
  private final BackgroundTasks background;

  public JoinCheck(StoreConfig config, Membership membership, Roster roster, Timer timer) {
    this.config = config;
    this.membership = membership;
    this.roster = roster;
    this.pause = new Delay(timer, PAUSE);
    this.background = new BackgroundTasks("leasehold-" + config.nodeId() + "-join", timer);
  }

  /** Completes once the node reports the expected identity and Raft group. */
  CompletableFuture<PeerInfo> of(Member member) {
    if (member.id().equals(config.nodeId())) {
      return CompletableFuture.completedFuture(membership.peerInfo());
    }
    Optional<String> problem =
        HostResolverProvider.problem(member).or(() -> PlaintextCheck.of(config, member));
    if (problem.isPresent()) {
      return reject(problem.get());
    }
    MemberLink link = roster.connect(member);
    CompletableFuture<PeerInfo> info = peerInfo(link, 1);
    // Asynchronous, because closing blocks.
    return info.whenCompleteAsync((_, _) -> link.close(), background);
  }

  /** Retries, because the node may still be starting or discovering the cluster. */
  private CompletableFuture<PeerInfo> peerInfo(MemberLink link, int times) {
    return link.fetchInfo(membership.polls().question(), ANSWER_LIMIT)
        .thenApply(Optional::of)
        .exceptionallyCompose(failure ->
            Futures.unwrap(failure) instanceof OutdatedMemberException outdated
                ? reject(
                    "%s cannot be added, because %s"
                        .formatted(link.member().id(), outdated.getMessage()))
                : CompletableFuture.completedFuture(Optional.empty()))
        .thenCompose(answer -> check(link, answer.orElse(null), times));
  }

  private CompletableFuture<PeerInfo> retry(MemberLink link, int times, String problem) {
    return times == ASKED_AT_MOST ? reject(problem) : pause.then(() -> peerInfo(link, times + 1));
  }

  private static <T> CompletableFuture<T> reject(String problem) {
    return CompletableFuture.failedFuture(new ProposeException(problem, true, null));
  }

  private CompletableFuture<PeerInfo> check(MemberLink link, @Nullable PeerInfo answer, int times) {
    Member member = link.member();
    String id = member.id();
    if (answer == null) {
      return retry(
          link,
          times,
          "%s does not respond at %s: start it there with the member list and a new data directory, but keep any old one, or correct the address"
              .formatted(id, member.address()));
    }
    PeerInfo self = membership.peerInfo();
    PeerIdentity own = PeerIdentity.of(self.peer());
    PeerIdentity other = PeerIdentity.of(answer.peer());
    if (!other.isNear(own) || !other.name().equals(id)) {
      String who = other.isNear(own) ? other.name() : "in another cluster";
      return reject(
          "the node at %s is %s, not %s: correct the address".formatted(member.address(), who, id));
    }
    if (answer.group().isEmpty()) {
      return retry(
          link,
          times,
          "%s has not found this cluster: start it with the names and addresses of the other members"
              .formatted(id));
    }
    if (!answer.groupId().equals(self.groupId())) {
      return reject(
          "the data directory of %s belongs to another cluster with the same name: correct the address, or start %s with a new data directory"
              .formatted(id, id));
    }
    if (answer.isFormerMemberFor(self)) {
      return reject(
          "%s was removed from this cluster, and its data directory predates the removal: start %s with a new data directory and the full member list, then add it"
              .formatted(id, id));
    }
    return CompletableFuture.completedFuture(answer);
  }
}
