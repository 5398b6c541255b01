package io.leasehold.store.member.patches;

import static io.leasehold.store.member.patches.ScriptedPeer.START;
import static io.leasehold.store.member.patches.ScriptedPeer.at;
import static io.leasehold.store.member.patches.ScriptedPeer.entries;
import static io.leasehold.store.member.patches.ScriptedPeer.entry;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.junit.jupiter.api.Test;

/**
 * Defects in Ratis' storage. A test edits the files as the fault would. See {@link PlainServer}.
 */
final class PlainRatisStorageIT extends PlainRatisFixture {

  /** Ratis does not sync the rename of the temporary file, so a power failure can undo it. */
  @Test
  void serverVotesTwiceIfTheRenameOfItsVoteIsLost() throws IOException {
    Path vote = n1.file("current/raft-meta");
    byte[] before = Files.readAllBytes(vote);
    RequestVoteRequestProto ofN2 = n1.in(1).vote(at(1, 0));
    assertThat(n1.grants(ofN2)).isTrue();
    n1.stop();
    Files.move(vote, n1.file("current/raft-meta.tmp"));
    Files.write(vote, before);

    n1.start();

    ScriptedPeer n3 = new ScriptedPeer(n1.three.get(2).getId(), 1, n1.division().getMemberId());
    assertThat(n1.grants(n3.vote(at(1, 0)))).isTrue();
  }

  @Test
  void serverAppendsInATermThatItCouldNotSave() throws IOException {
    Files.createDirectories(n1.file("current/raft-meta.tmp/obstacle"));
    AppendEntriesRequestProto append = n1.in(1).append(START, -1, entry(1, 0));
    assertThatThrownBy(() -> n1.append(append)).isInstanceOf(IOException.class);

    n1.append(append);

    assertThat(n1.log().loadMetadata().getTerm()).isZero();
  }

  @Test
  void incompleteLogWriteCountsAsCorruption() throws IOException {
    n1.append(n1.in(1).append(START, -1, entries(1, 0, 99)));
    n1.stop();
    try (RandomAccessFile segment =
        new RandomAccessFile(n1.file("current/log_inprogress_0").toFile(), "rw")) {
      segment.seek(512);
      segment.write(new byte[512]); // The second sector was never written.
    }

    assertThatThrownBy(n1::start).hasStackTraceContaining("Failed to initRaftLog");
  }

  @Test
  void serverVotesAfterItsLogHasLostAcknowledgedEntries() throws IOException {
    n1.append(n1.in(1).append(START, 99, entries(1, 0, 99)));
    n1.stop();
    Files.delete(n1.file("current/log_inprogress_0"));

    n1.start();

    assertThat(n1.grants(n1.in(2).vote(at(1, 0)))).isTrue();
  }
}
