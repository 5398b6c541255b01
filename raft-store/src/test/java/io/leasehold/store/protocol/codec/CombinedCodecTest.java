package io.leasehold.store.protocol.codec;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.leasehold.store.core.Batch;
import io.leasehold.store.core.BatchReply;
import io.leasehold.store.core.Command;
import io.leasehold.store.core.Event;
import io.leasehold.store.core.Holder;
import io.leasehold.store.core.Limits;
import io.leasehold.store.core.SessionId;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.IntStream;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.junit.jupiter.api.Test;

/** The encoding and limits of combined entries. */
final class CombinedCodecTest {

  private final BatchCodec codec = new BatchCodec(Limits.DEFAULT);
  private final EntryCodec entries = new EntryCodec(codec);

  @Test
  void entryHasFormatTwoAndStableBytes() {
    StampedBatch entry = new StampedBatch(new Stamp(5, 12, 0), List.of(batch(1), batch(2)));
    ByteString body = join(entry.batches());
    ByteString bytes =
        ByteString.copyFrom(
                entries.header(entry.stamp(), entries.format(entry.batches()), body.size()))
            .concat(body);

    assertThat(HexFormat.of().formatHex(bytes.toByteArray()))
        .isEqualTo(
            "08021005180c20007a30"
                + "7a160a120900000000000000001101000000000000001007"
                + "7a160a120900000000000000001102000000000000001007");
    assertThat(entries.decode(1, bytes.asReadOnlyByteBuffer())).isEqualTo(entry);
  }

  @Test
  void closeNeedsFormatThreeOnlyInASharedEntry() {
    Batch close = batch(2, new Command.CloseSession());
    List<Batch> shared = List.of(batch(1), close);

    assertThat(entries.format(List.of(close))).isEqualTo(1);
    assertThat(entries.format(shared)).isEqualTo(3);
    assertThat(CombinedCodec.decodeBatches(codec, join(shared))).isEqualTo(shared);
  }

  @Test
  void singleBatchDecoderRejectsCombinedBatches() {
    assertThatThrownBy(() -> codec.decode(join(List.of(batch(1), batch(2)))))
        .isInstanceOf(MalformedBatchException.class);
  }

  @Test
  void batchesThatMayNotShareAnEntryAreRejected() {
    Command release = new Command.Release("a", 1);
    Batch full = Batch.of(Samples.A, 7, Collections.nCopies(CombinedCodec.COMMANDS_MAX, release));

    assertRejected(List.of(batch(1)), "only one");
    assertRejected(List.of(batch(1), batch(1)), "own entry");
    assertRejected(List.of(batch(1), Batch.ofStore(List.of())), "own entry");
    assertRejected(List.of(batch(1), batch(2, new Command.Reconcile())), "own entry");
    assertRejected(List.of(batch(1), batch(2, new Command.CloseSession(), release)), "own entry");
    assertRejected(
        List.of(batch(1), Batch.ofStore(List.of(new Command.CloseSession()))), "own entry");
    assertRejected(List.of(full, batch(1, release)), "2001 commands");
    assertRejected(IntStream.range(0, 513).mapToObj(i -> batch(i)).toList(), "513 parts");
  }

  @Test
  void responseHasTheFirstRepliesThatFit() {
    Event event =
        new Event.Expired("n".repeat(200), new Holder(Samples.A, "n1", "o".repeat(200)), 1);
    BatchReply reply =
        new BatchReply(
            BatchReply.Status.APPLIED, 1, Collections.nCopies(100, event), false, List.of(), 0);

    assertThat(
            CombinedCodec.decodeReplies(
                CombinedCodec.encodeReplies(Collections.nCopies(512, reply))))
        .hasSize(CombinedCodec.RESPONSE_BYTES_MAX / new ReplyCodec().encode(reply).length)
        .containsOnly(reply);
    assertThat(CombinedCodec.encodeReplies(List.of(reply)).toByteArray())
        .isEqualTo(new ReplyCodec().encode(reply));
  }

  private void assertRejected(List<Batch> batches, String reason) {
    assertThatThrownBy(() -> CombinedCodec.decodeBatches(codec, join(batches)))
        .isInstanceOf(MalformedBatchException.class)
        .hasMessageContaining(reason);
  }

  private ByteString join(List<Batch> batches) {
    return CombinedCodec.join(
        batches.stream().map(codec::encode).map(ByteString::copyFrom).toList());
  }

  private static Batch batch(int session, Command... commands) {
    return Batch.of(new SessionId(0, session), 7, List.of(commands));
  }
}
