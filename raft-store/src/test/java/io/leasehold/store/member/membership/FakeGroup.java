package io.leasehold.store.member.membership;

import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftConfiguration;
import org.jspecify.annotations.Nullable;

/** A Raft configuration with the current peers and, during joint consensus, the previous ones. */
public record FakeGroup(List<RaftPeer> now, List<RaftPeer> before) implements RaftConfiguration {
  public static List<RaftPeer> voters(String... ids) {
    return Arrays.stream(ids).map(FakeGroup::peer).toList();
  }

  public static RaftPeer peer(String id) {
    return RaftPeer.newBuilder().setId(id).setAddress("g:9").build();
  }

  public static RaftPeer listener(String id) {
    return RaftPeer.newBuilder(peer(id)).setStartupRole(RaftPeerRole.LISTENER).build();
  }

  @Override
  public @Nullable RaftPeer getPeer(RaftPeerId id, RaftPeerRole... roles) {
    Optional<RaftPeer> found =
        Stream.concat(now.stream(), before.stream())
            .filter(each -> each.getId().equals(id))
            .findFirst();
    return found.orElse(null);
  }

  @Override
  public Collection<RaftPeer> getAllPeers(RaftPeerRole role) {
    return Stream.of(getCurrentPeers(role), getPreviousPeers(role))
        .flatMap(Collection::stream)
        .toList();
  }

  @Override
  public Collection<RaftPeer> getCurrentPeers(RaftPeerRole role) {
    return now.stream().filter(each -> each.getStartupRole() == role).toList();
  }

  @Override
  public Collection<RaftPeer> getPreviousPeers(RaftPeerRole role) {
    return before.stream().filter(each -> each.getStartupRole() == role).toList();
  }

  @Override
  public long getLogEntryIndex() {
    return 7;
  }
}
