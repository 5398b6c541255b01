package io.leasehold.store.member.patches;

import static io.leasehold.testing.Waits.awaitUntil;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.grpc.GrpcConfigKeys;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class ServerStartTest {

  private static final RaftPeer SELF = RaftPeer.newBuilder().setId("server-start-test").build();

  private final AtomicBoolean groupFailed = new AtomicBoolean();

  @Test
  void groupCreationFailureIsDeferredUntilTheServerCanBeClosed(@TempDir Path storage)
      throws IOException {
    RaftProperties properties = new RaftProperties();
    RaftServerConfigKeys.setStorageDir(properties, List.of(storage.toFile()));
    GrpcConfigKeys.Server.setHost(properties, "127.0.0.1");
    RaftServer.Builder builder =
        new SlowBuilder()
            .setServerId(SELF.getId())
            .setProperties(properties)
            .setGroup(RaftGroup.valueOf(RaftGroupId.randomId(), SELF));

    try (RaftServer server =
        ServerStart.build(
            "n1",
            builder,
            _ -> {
              groupFailed.set(true);
              throw new NoSuchMethodError("simulated");
            })) {
      assertThatThrownBy(() -> ServerStart.start(server)).hasStackTraceContaining("simulated");
    }

    awaitUntil(() -> groupCreator().isEmpty());
  }

  /** Lets the thread that creates the group run as far as it can before the build ends. */
  private final class SlowBuilder extends RaftServer.Builder {

    @Override
    public RaftServer build() throws IOException {
      RaftServer server = super.build();
      awaitUntil(() -> groupCreator().orElseThrow().getState() == Thread.State.WAITING);
      assertThat(groupFailed).as("the group failed during the build").isFalse();
      return server;
    }
  }

  private static Optional<Thread> groupCreator() {
    return Thread.getAllStackTraces().keySet().stream()
        .filter(thread -> thread.getName().equals(SELF.getId() + "-groupManagement"))
        .findAny();
  }
}
