package io.leasehold.store.member.peers;

import io.leasehold.time.Ticker;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import org.apache.ratis.protocol.RaftPeerId;

/** One run of a node, which starts when this object is created. */
final class FakeProcess {

  final RaftPeerId peer;
  long index;

  private final long run;
  private final Ticker ticker;
  private final long startNanos;

  FakeProcess(RaftPeerId peer, long run, long index, Ticker ticker) {
    this.peer = peer;
    this.run = run;
    this.index = index;
    this.ticker = ticker;
    this.startNanos = ticker.nanos();
  }

  PeerInfo info() {
    Duration uptime = Duration.ofNanos(ticker.nanos() - startNanos);
    return new PeerInfo(
        peer,
        false,
        0,
        Optional.empty(),
        Optional.empty(),
        true,
        false,
        Map.of(),
        "",
        new ReplicaCondition(
            index,
            Optional.empty(),
            Optional.empty(),
            Duration.ZERO,
            false,
            false,
            Optional.empty()),
        Map.of(),
        new PeerInfo.Run(run, uptime, index, WorkState.IDLE));
  }
}
