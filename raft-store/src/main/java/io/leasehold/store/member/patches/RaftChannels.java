package io.leasehold.store.member.patches;

import java.io.IOException;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServerRpcWithProxy;
import org.apache.ratis.thirdparty.io.grpc.ManagedChannel;

/**
 * Ratis' two channels to a peer. Each connects on first use. Dropping the connections shuts both
 * down.
 *
 * @param entries carries log entries, snapshots and vote requests
 * @param heartbeats carries only heartbeats, so it is never congested
 */
public record RaftChannels(ManagedChannel entries, ManagedChannel heartbeats) {

  /**
   * Returns the channels that Ratis would use now.
   *
   * @throws IOException if the server is closed or does not know the peer
   */
  public static RaftChannels of(RaftServer.Division division, RaftPeerId peer) throws IOException {
    var rpc = (RaftServerRpcWithProxy<?, ?>) division.getRaftServer().getServerRpc();
    try {
      Object client = rpc.getProxies().getProxy(peer);
      return new RaftChannels(
          (ManagedChannel) RatisNames.ENTRIES_CHANNEL.get(client),
          (ManagedChannel) RatisNames.HEARTBEAT_CHANNEL.get(client));
    } catch (ReflectiveOperationException | RuntimeException e) {
      throw new IOException("no Raft connection to " + peer, e);
    }
  }
}
