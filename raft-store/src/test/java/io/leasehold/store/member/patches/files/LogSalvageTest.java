package io.leasehold.store.member.patches.files;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class LogSalvageTest {

  @TempDir Path group;
  private final List<String> visited = new ArrayList<>();

  @Test
  void flippedBitCostsOnlyItsOwnEntry() throws IOException {
    Path file = write("log_inprogress_1", 1, 1, 3);
    byte[] intact = Files.readAllBytes(file);
    int entryBytes = (intact.length - 8) / 3;

    for (int bit = 8 * Byte.SIZE; bit < intact.length * Byte.SIZE; bit++) {
      byte[] damaged = intact.clone();
      damaged[bit / Byte.SIZE] ^= (byte) (1 << bit % Byte.SIZE);
      Files.write(file, damaged);
      int lost = 1 + (bit / Byte.SIZE - 8) / entryBytes;

      assertThat(read()).isEqualTo(new LogSalvage.End(lost == 3 ? 2 : 3, lost == 3));
      assertThat(visited).hasSize(2).doesNotContain("1:" + lost);
    }
  }

  @Test
  void staleEntriesThatALaterLeaderReplacedAreSkipped() throws IOException {
    write("log_1-2", 1, 1, 2);
    write("log_inprogress_3", 3, 3, 4);
    assertThat(LogSegment.discontinuity(group)).isEmpty();
    write("log_inprogress_1", 1, 1, 4);
    write("log_inprogress_5", 2, 5, 5);

    assertThat(read()).isEqualTo(new LogSalvage.End(4, false));
    assertThat(visited.stream().distinct()).containsExactly("1:1", "1:2", "3:3", "3:4");
    assertThat(LogSegment.discontinuity(group)).isPresent();
  }

  @Test
  void nameOfAShortenedSegmentShowsHowFarTheLogReached() throws IOException {
    write("log_1-9", 1, 1, 2);

    assertThat(read().index()).isEqualTo(9);
  }

  private LogSalvage.End read() throws IOException {
    visited.clear();
    return LogSalvage.read(
        group, 0, entry -> visited.add(entry.getTerm() + ":" + entry.getIndex()));
  }

  private Path write(String name, long term, long first, long last) throws IOException {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    out.write("RaftLog1".getBytes(UTF_8));
    for (long index = first; index <= last; index++) {
      out.write(
          LogTailTest.entry(
              LogEntryProto.newBuilder().setTerm(term).setIndex(index).build().toByteArray()));
    }
    return Files.write(
        Files.createDirectories(group.resolve("current")).resolve(name), out.toByteArray());
  }
}
