package io.leasehold.store.protocol.codec;

import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.store.core.Batch;
import io.leasehold.store.core.BatchReply;
import io.leasehold.store.core.Command;
import io.leasehold.store.core.HeldLease;
import io.leasehold.store.core.Holder;
import io.leasehold.store.core.Limits;
import io.leasehold.store.core.Reply;
import io.leasehold.store.core.Seeds;
import io.leasehold.store.core.SessionId;
import io.leasehold.store.core.Waiter;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.Random;
import java.util.function.Function;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Compares the codecs for plain batches, replies and rows with the generated code. */
final class PlainCodecsTest {

  private static final int COMMANDS_MAX = 4;
  private static final List<String> TEXTS =
      List.of("", "a", "printer", "\u00fcber \ud83d\ude00", "x".repeat(127), "\u20ac".repeat(85));

  private final BatchCodec batches = new BatchCodec(new Limits(COMMANDS_MAX, 9, 9, 9, 9, 100));
  private final ReplyCodec replies = new ReplyCodec();

  static LongStream seeds() {
    return Seeds.upTo(10);
  }

  @ParameterizedTest(name = "seed {0}")
  @MethodSource("seeds")
  void batchesMatchTheGeneratedCodeInBytesAndErrors(long seed) {
    Random random = new Random(seed);
    for (int i = 0; i < 20; i++) {
      Batch batch =
          Batch.of(
              new SessionId(number(random), number(random)),
              Math.max(1, number(random)),
              Stream.generate(() -> command(random))
                  .limit(random.nextInt(COMMANDS_MAX + 1))
                  .toList());
      byte[] bytes = BatchCodec.encodeGenerated(batch);

      assertThat(PlainBatches.encode(batch)).isEqualTo(bytes);
      assertThat(PlainBatches.decode(ByteString.copyFrom(bytes), COMMANDS_MAX)).isEqualTo(batch);
      assertSame(variants(bytes, random), batches::decode, batches::decodeGenerated);
    }
  }

  @ParameterizedTest(name = "seed {0}")
  @MethodSource("seeds")
  void repliesMatchTheGeneratedCodeInBytesAndErrors(long seed) {
    Random random = new Random(seed);
    for (int i = 0; i < 20; i++) {
      BatchReply reply =
          new BatchReply(
              BatchReply.Status.APPLIED,
              number(random),
              List.of(),
              random.nextBoolean(),
              Stream.generate(() -> reply(random)).limit(random.nextInt(4)).toList(),
              number(random));
      byte[] bytes = ReplyCodec.encodeGenerated(reply);

      assertThat(PlainReplies.encode(reply)).isEqualTo(bytes);
      assertThat(PlainReplies.decode(ByteString.copyFrom(bytes))).isEqualTo(reply);
      assertSame(variants(bytes, random), replies::decode, ReplyCodec::decodeGenerated);
    }
  }

  @ParameterizedTest(name = "seed {0}")
  @MethodSource("seeds")
  void leaseRowsMatchTheGeneratedCodeInResultsAndErrors(long seed) {
    Random random = new Random(seed);
    RowCodec rows = new RowCodec();
    for (int i = 0; i < 200; i++) {
      Holder holder =
          new Holder(new SessionId(number(random), number(random)), text(random), text(random));
      boolean revoked = random.nextInt(8) == 0;
      boolean queued = random.nextInt(8) == 0;
      HeldLease lease =
          new HeldLease(
              "n",
              holder,
              number(random),
              number(random),
              number(random),
              revoked ? OptionalLong.of(number(random)) : OptionalLong.empty(),
              queued ? List.of(new Waiter(holder, 1, 2, "")) : List.of(),
              text(random));
      byte[] bytes = rows.encode(lease);

      assertThat(PlainRows.decode("n", bytes)).isEqualTo(revoked || queued ? null : lease);
      assertSame(
          variants(bytes, random),
          row -> rows.lease("n", row.toByteArray()),
          row -> RowCodec.leaseGenerated("n", row.toByteArray()));
    }
  }

  @Test
  void uncommonAndOversizedContentsMatchTheGeneratedCodeInBytesAndErrors() {
    List<Batch> all = new ArrayList<>(Samples.batches().values());
    Stream.of(
            new Command.Release("\u20ac".repeat(171), 1),
            new Command.Release("unpaired \ud83d", 1),
            new Command.SaveCheckpoint("n", 1, "t".repeat(1_025), false),
            new Command.Acquire("n".repeat(513), "o", 1, 1, false, false),
            new Command.Acquire("n", "o".repeat(257), 1, 1, false, false),
            new Command.Acquire("n", "o", 1, 1, false, false, "value", ""),
            new Command.Acquire("n", "o", 1, 1, false, true, "", "prefix"))
        .forEach(command -> all.add(Batch.of(Samples.A, 1, List.of(command))));
    Random random = new Random(1);
    for (Batch batch : all) {
      byte[] bytes = BatchCodec.encodeGenerated(batch);
      assertThat(batches.encode(batch)).isEqualTo(bytes);
      assertSame(variants(bytes, random), batches::decode, batches::decodeGenerated);
    }
    for (BatchReply reply : Samples.replies().values()) {
      byte[] bytes = ReplyCodec.encodeGenerated(reply);
      assertThat(replies.encode(reply)).isEqualTo(bytes);
      assertSame(variants(bytes, random), replies::decode, ReplyCodec::decodeGenerated);
    }
  }

  /** Returns the message itself, doubled, truncated, and with bytes changed, added or removed. */
  private static List<ByteString> variants(byte[] bytes, Random random) {
    ByteString whole = ByteString.copyFrom(bytes);
    List<ByteString> variants = new ArrayList<>(List.of(whole, whole.concat(whole)));
    for (int i = 0; i < Math.min(10, bytes.length); i++) {
      int at = random.nextInt(bytes.length);
      ByteString head = whole.substring(0, at);
      ByteString flipped =
          ByteString.copyFrom(new byte[] {(byte) (bytes[at] ^ (1 << random.nextInt(8)))});
      variants.add(head);
      variants.add(head.concat(whole.substring(at + 1)));
      variants.add(head.concat(flipped).concat(whole.substring(at)));
      variants.add(head.concat(flipped).concat(whole.substring(at + 1)));
    }
    return variants;
  }

  private static void assertSame(
      List<ByteString> inputs, Function<ByteString, ?> codec, Function<ByteString, ?> generated) {
    for (ByteString input : inputs) {
      assertThat(resultOrError(codec, input)).isEqualTo(resultOrError(generated, input));
    }
  }

  private static Object resultOrError(Function<ByteString, ?> decoder, ByteString input) {
    try {
      return decoder.apply(input);
    } catch (MalformedBatchException | MalformedReplyException | MalformedRowException e) {
      return e.toString();
    }
  }

  private static Command command(Random random) {
    if (random.nextInt(3) == 0) {
      return new Command.SaveCheckpoint(
          text(random), number(random), text(random), random.nextBoolean());
    }
    return random.nextBoolean()
        ? new Command.Release(text(random), number(random))
        : new Command.Acquire(
            text(random),
            text(random),
            number(random),
            number(random),
            random.nextBoolean(),
            random.nextBoolean());
  }

  private static Reply reply(Random random) {
    long token = number(random);
    return List.of(
            new Reply.Granted(token), new Reply.Released(token), new Reply.CheckpointChanged())
        .get(random.nextInt(3));
  }

  private static String text(Random random) {
    return TEXTS.get(random.nextInt(TEXTS.size()));
  }

  /** Returns numbers of every encoded length. */
  private static long number(Random random) {
    return random.nextLong() >>> random.nextInt(Long.SIZE);
  }
}
