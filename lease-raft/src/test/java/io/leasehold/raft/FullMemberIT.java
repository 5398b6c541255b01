package io.leasehold.raft;

import static io.leasehold.testing.Waits.awaitUntil;
import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.raft.internal.network.GrpcNetwork;
import io.leasehold.raft.internal.remote.Address;
import io.leasehold.raft.internal.remote.Network;
import io.leasehold.raft.internal.remote.StreamFailure;
import io.leasehold.store.Member;
import io.leasehold.store.member.port.clients.Requests;
import io.leasehold.store.protocol.proto.ClientProtos.Request;
import io.leasehold.store.protocol.proto.ClientProtos.Response;
import io.leasehold.testing.FreePorts;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The classification of a real member's rejections. */
final class FullMemberIT {

  private static final Duration TIMEOUT = Duration.ofSeconds(30);

  @Test
  void onlyALackOfRoomIsClassifiedAsFull(@TempDir Path directory) {
    Member self = new Member("n1", "127.0.0.1", FreePorts.next());
    Address port = new Address("127.0.0.1", FreePorts.next());
    MemberConfig config =
        MemberConfig.of("shop", "n1", List.of(self), directory)
            .withClientPort(port.port())
            .withClientMaxConnections(1);
    try (RaftLeases member = RaftLeases.start(config);
        RemoteLeases first = RemoteLeases.connect(RemoteLeasesConfig.of("shop", port.toString()))) {
      awaitUntil(() -> first.health().toCompletableFuture().join().serves());

      for (boolean standby : List.of(false, true)) {
        assertThat(failureOf(port, Requests.hello("shop", "b").setStandby(standby)))
            .returns(StreamFailure.Kind.FULL, StreamFailure::kind)
            .returns(member.status().node(), StreamFailure::member);
      }
      assertThat(failureOf(port, Requests.hello("another", "b")).kind())
          .isEqualTo(StreamFailure.Kind.OTHER);
    }
  }

  private static StreamFailure failureOf(Address port, Request.Builder hello) {
    CompletableFuture<StreamFailure> closed = new CompletableFuture<>();
    Network.Listener listener =
        new Network.Listener() {
          @Override
          public void onResponse(Response response) {}

          @Override
          public void onClosed(StreamFailure failure) {
            closed.complete(failure);
          }
        };
    Network.Connection connection =
        new GrpcNetwork("b", "shop", Optional.empty(), false)
            .open(port, List.of(hello.setId(1).build()), listener);
    try {
      assertThat(closed).succeedsWithin(TIMEOUT);
      return closed.join();
    } finally {
      connection.close();
    }
  }
}
