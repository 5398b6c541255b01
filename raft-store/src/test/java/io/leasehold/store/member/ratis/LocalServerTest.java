package io.leasehold.store.member.ratis;

import static io.leasehold.testing.Proxies.proxy;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.raftlog.RaftLog;
import org.junit.jupiter.api.Test;

final class LocalServerTest {

  /**
   * Appends keep arriving during shutdown, and gRPC would log each exception with a stack trace.
   */
  @Test
  void closedLogReportsNoTruncationInsteadOfThrowing() throws IOException {
    RaftLog closed =
        proxy(
            RaftLog.class,
            (_, _, _) -> {
              throw new IllegalStateException("the log is closed");
            });
    RaftServer.Division division = proxy(RaftServer.Division.class, (_, _, _) -> closed);
    LocalServer server =
        new LocalServer(
            RaftPeerId::valueOf, new ProposalThread("n1", () -> 0, _ -> {}), () -> true);
    server.bind(proxy(RaftServer.class, (_, _, _) -> division), RaftGroupId.randomId());

    assertThat(
            server
                .appendTarget()
                .isCutBy(
                    AppendEntriesRequestProto.newBuilder()
                        .addEntries(LogEntryProto.newBuilder().setTerm(1).setIndex(1))
                        .build()))
        .isFalse();
    assertThat(server.lastIndex()).isEqualTo(RaftLog.INVALID_LOG_INDEX);
  }
}
