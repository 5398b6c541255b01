package io.leasehold.store.member.replica;

import io.leasehold.internal.concurrent.Threads;
import io.leasehold.store.Member;
import io.leasehold.store.member.patches.election.LeaderWatch;
import io.leasehold.store.member.patches.replication.PeerTimers;
import io.leasehold.store.member.peers.MemberLink;
import io.leasehold.store.member.peers.PortProbe;
import io.leasehold.store.member.peers.Roster;
import io.leasehold.store.member.peers.Routes;
import java.util.concurrent.CompletableFuture;

/** Implements {@link LeaderWatch}'s network with real connections. */
public record MemberLinks(Roster roster, Routes routes, PeerTimers timers)
    implements LeaderWatch.Network {

  @Override
  public void onBroken(Member member, Runnable task) {
    roster.link(member.id()).ifPresent(link -> link.onBroken(task));
  }

  @Override
  public boolean isConnected(Member member) {
    return roster.link(member.id()).map(MemberLink::isConnected).orElse(false);
  }

  /** Uses its own thread, because DNS lookups have no timeout. */
  @Override
  public CompletableFuture<Boolean> refuses(Member member) {
    CompletableFuture<Boolean> refused = new CompletableFuture<>();
    Thread probe =
        Threads.daemon(
            "leasehold-look-at-" + member.id(), () -> refused.complete(refusesNow(member)));
    return Threads.tryStart(probe) ? refused : CompletableFuture.completedFuture(false);
  }

  /** Only a live host refuses; a dead or partitioned one does not respond. */
  private boolean refusesNow(Member member) {
    try {
      return PortProbe.of(member, routes.pinned(member), timers.leaderProbe()) == PortProbe.REFUSED;
    } catch (RuntimeException _) {
      return false;
    }
  }
}
