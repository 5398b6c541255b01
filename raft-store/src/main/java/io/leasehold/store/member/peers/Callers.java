package io.leasehold.store.member.peers;

import io.leasehold.internal.text.Quoted;
import io.leasehold.store.member.storage.PeerIdentity;
import io.leasehold.time.Ticker;
import java.time.Duration;
import java.util.Optional;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeerId;

/**
 * Records calls from a cluster that has a member of this node's name. An empty node with an
 * outdated member list has no other evidence that the cluster exists. Thread-safe.
 */
public final class Callers {

  /** How long the warning lasts after a call from the other cluster: three poll intervals. */
  private static final Duration WARNING_LASTS = Duration.ofSeconds(15);

  private final PeerIdentity self;
  private final Ticker ticker;
  private volatile boolean connected;
  private volatile boolean outdated;
  private volatile Optional<PeerInfo> latest = Optional.empty();
  private volatile Optional<String> expectedBy = Optional.empty();
  private volatile Optional<Call> foreign = Optional.empty();

  private record Call(String from, long nanos) {}

  public Callers(RaftPeerId self, Ticker ticker) {
    this.self = PeerIdentity.of(self);
    this.ticker = ticker;
  }

  /** Notes a connection to the Raft port, whose handshake may take a while. */
  public void connectionOpened() {
    connected = true;
  }

  /** Notes a caller whose release is too old. It may belong to an existing cluster. */
  public void outdatedCalled() {
    outdated = true;
  }

  public boolean hasOutdated() {
    return outdated;
  }

  /** Notes a Raft request that was addressed to another peer id. */
  public void misdirected(PeerIdentity from, PeerIdentity to) {
    if (isNamesake(to)) {
      expectedBy = Optional.of(Quoted.line(from.name()));
    }
  }

  /** Notes a caller's description of itself. */
  public void introduced(PeerInfo caller, Optional<RaftGroupId> ownGroup) {
    if (caller.group().stream()
        .flatMap(group -> group.getPeers().stream())
        .noneMatch(peer -> isNamesake(PeerIdentity.of(peer.getId())))) {
      return;
    }
    if (ownGroup.isEmpty()) {
      latest = Optional.of(caller);
    } else if (!ownGroup.equals(caller.groupId())) {
      foreign = Optional.of(new Call(PeerIdentity.nameOf(caller.peer()), ticker.nanos()));
    }
  }

  private boolean isNamesake(PeerIdentity peer) {
    return peer.name().equals(self.name()) && peer.isNear(self);
  }

  public boolean hasConnected() {
    return connected;
  }

  public Optional<PeerInfo> latest() {
    return latest;
  }

  public Optional<String> expectedBy() {
    return expectedBy;
  }

  /** Returns a warning while a second cluster of the same name calls this node. */
  public Optional<String> warning() {
    return foreign
        .filter(call -> ticker.nanos() - call.nanos() < WARNING_LASTS.toNanos())
        .map(call ->
            "%s calls this node as a member of another cluster with the same name, and both may grant the same leases: stop one of the clusters (docs/operations.md, Preventing a second cluster)"
                .formatted(call.from()));
  }
}
