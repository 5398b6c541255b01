package io.leasehold.store.member.patches.files;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.leasehold.store.member.files.IndexRecord;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.Future;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.server.raftlog.segmented.SegmentedRaftLogOutputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The recorded index never exceeds the log on disk, wherever a crash falls. */
final class FlushedIndexFileTest {

  @TempDir Path root;

  @Test
  void indexRisesOnlyAfterTheSync() throws Exception {
    try (FlushedIndexFile file = new FlushedIndexFile(root)) {
      Future<Void> sync = file.flush(9);
      assertThat(recorded()).isZero();
      sync.get();
      assertThat(recorded()).isEqualTo(9);
    }
  }

  @Test
  void indexFallsBeforeATruncationAndIgnoresSyncsQueuedAheadOfIt() throws Exception {
    try (FlushedIndexFile file = new FlushedIndexFile(root)) {
      file.flush(9).get();
      Future<Void> truncation = file.truncate(5);
      file.flush(12).get();
      assertThat(recorded()).isEqualTo(4);

      truncation.get();
      file.flush(6).get();
      assertThat(recorded()).isEqualTo(6);
    }
  }

  @Test
  void shorterLogIsAcceptedOnlyIfALaterLeaderTruncatedIt() throws Exception {
    try (FlushedIndexFile file = new FlushedIndexFile(root)) {
      file.useTerm(() -> 3);
      file.flush(9).get();
    }

    try (FlushedIndexFile file = new FlushedIndexFile(root)) {
      writeSegment("log_0-2", 0, 3, 3, 4);
      file.requireCompleteLog(root);

      writeSegment("log_0-2", 0, 3, 3, 3);
      assertThatThrownBy(() -> file.requireCompleteLog(root)).hasMessageContaining("entry 3 is");

      writeSegment("log_inprogress_10", 10, 4);
      assertThatThrownBy(() -> file.requireCompleteLog(root)).hasMessageContaining("entry 3 is");
    }
  }

  private void writeSegment(String name, long first, long... terms) throws IOException {
    Path segment = Files.createDirectories(root.resolve("current")).resolve(name);
    Files.writeString(VoteFile.in(root), "term=4");
    try (var out =
        new SegmentedRaftLogOutputStream(
            segment.toFile(), false, 4096, 4096, ByteBuffer.allocateDirect(4096))) {
      for (int i = 0; i < terms.length; i++) {
        out.write(LogEntryProto.newBuilder().setTerm(terms[i]).setIndex(first + i).build());
      }
    }
  }

  private long recorded() throws IOException {
    return IndexRecord.read(root.resolve(FlushedIndexFile.FILE));
  }
}
