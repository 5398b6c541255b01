package io.leasehold.store.member.storage.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.internal.time.Ticks;
import io.leasehold.store.core.Batch;
import io.leasehold.store.core.Command;
import io.leasehold.store.core.Limits;
import io.leasehold.store.core.SessionId;
import io.leasehold.store.protocol.codec.BatchCodec;
import io.leasehold.store.protocol.codec.CombinedCodec;
import io.leasehold.store.protocol.codec.EntryCodec;
import io.leasehold.store.protocol.codec.Stamp;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.StateMachineLogEntryProto;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The replay that backups and recovery use. */
final class LogReplayTest {

  private final BatchCodec codec = new BatchCodec(Limits.DEFAULT);

  @Test
  void appliesEveryBatchOfACombinedEntry(@TempDir Path folder) {
    Command open = new Command.OpenSession("n", Duration.ofSeconds(30).toNanos());
    try (LogReplay replay = new LogReplay(folder.resolve("table"))) {
      replay.offer(entry(1, open, open));
      replay.offer(entry(2, acquire("a", 10), acquire("b", 99)));

      assertThat(replay.table().state().leases()).isEqualTo(2);
      assertThat(replay.longestTtl()).hasSeconds(99);
    }
  }

  @Test
  void claimOfATickAndARejectedTtlAreNotTheLongestTtl(@TempDir Path folder) {
    long day = Duration.ofDays(1).toNanos();
    Command claim = new Command.Acquire("job/tick/7", Ticks.claimOwner("o"), day, 1, false, false);
    try (LogReplay replay = new LogReplay(folder.resolve("table"))) {
      replay.offer(entry(1, claim, acquire("rejected", 86_401), acquire("a", 10)));

      assertThat(replay.longestTtl()).hasSeconds(10);
    }
  }

  private static Command acquire(String name, int seconds) {
    return new Command.Acquire(name, "o", Duration.ofSeconds(seconds).toNanos(), 1, false, false);
  }

  /** Returns an entry with one session per command. */
  private LogEntryProto entry(long index, Command... commands) {
    ByteString body =
        CombinedCodec.join(
            IntStream.range(0, commands.length)
                .mapToObj(i -> Batch.of(new SessionId(1, i), index, List.of(commands[i])))
                .map(batch -> ByteString.copyFrom(codec.encode(batch)))
                .toList());
    byte[] header =
        new EntryCodec(codec).header(new Stamp(0, 1, 0), CombinedCodec.FORMAT, body.size());
    return LogEntryProto.newBuilder()
        .setTerm(1)
        .setIndex(index)
        .setStateMachineLogEntry(
            StateMachineLogEntryProto.newBuilder()
                .setLogData(ByteString.copyFrom(header).concat(body)))
        .build();
  }
}
