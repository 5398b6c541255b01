package io.leasehold.store.member.patches;

import static io.leasehold.store.member.patches.ScriptedPeer.START;
import static io.leasehold.store.member.patches.ScriptedPeer.at;
import static io.leasehold.store.member.patches.ScriptedPeer.entries;
import static io.leasehold.store.member.patches.ScriptedPeer.entry;
import static io.leasehold.testing.Waits.awaitUntil;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.server.raftlog.RaftLogBase;
import org.apache.ratis.util.AutoCloseableLock;
import org.junit.jupiter.api.Test;

/** Defects in Ratis' appends. See {@link PlainServer}. */
final class PlainRatisAppendIT extends PlainRatisFixture {

  @Test
  void followerVotesBetweenTheTermCheckAndTheAppend() throws Exception {
    AppendEntriesRequestProto append = n1.in(1).append(START, -1, entry(1, 0));
    FutureTask<AppendEntriesReplyProto> reply =
        new FutureTask<>(() -> n1.raft().appendEntries(append));
    AutoCloseableLock delaysTheAppend = ((RaftLogBase) n1.log()).writeLock();
    try {
      new Thread(reply).start();
      awaitUntil(() -> n1.division().getInfo().getCurrentTerm() == 1);

      assertThat(n1.grants(n1.in(2).vote(at(0, 0)))).as("votes for an empty log").isTrue();
    } finally {
      delaysTheAppend.close();
    }

    assertThat(reply.get().getResult()).isEqualTo(AppendResult.SUCCESS);
    assertThat(reply.get().getTerm()).as("the old leader may commit the entry").isLessThan(2);
  }

  @Test
  void retransmittedEntryIsAcknowledgedBeforeItIsSynced() throws IOException {
    n1.flush = new CompletableFuture<>();
    AppendEntriesRequestProto append = n1.in(1).append(START, -1, entry(1, 0));
    CompletableFuture<?> first = n1.raft().appendEntriesAsync(append);

    n1.append(append);

    assertThat(first).isNotDone();
    assertThat(n1.log().getFlushIndex()).isEqualTo(-1);
  }

  @Test
  void flushIndexCoversUnwrittenEntriesWhileATruncationIsPending() throws IOException {
    n1.append(n1.in(1).append(START, -1, entries(1, 0, 3)));
    n1.truncation = new CompletableFuture<>();

    CompletableFuture<?> written =
        n1.raft().appendEntriesAsync(n1.in(2).append(at(1, 0), -1, entry(2, 1)));

    assertThat(written).isNotDone();
    assertThat(n1.log().getLastEntryTermIndex()).isEqualTo(at(2, 1));
    assertThat(n1.log().getFlushIndex()).isEqualTo(3);
  }

  @Test
  void heartbeatWithoutAPreviousEntryCommitsAnotherLeadersEntry() throws IOException {
    n1.append(n1.in(1).append(START, -1, entry(1, 0)));

    n1.append(n1.in(2).append(START, 5));

    assertThat(n1.log().getLastCommittedIndex()).isZero();
  }
}
