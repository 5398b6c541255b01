package io.leasehold.store.protocol.codec;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.leasehold.store.core.Batch;
import io.leasehold.store.core.Command;
import io.leasehold.store.core.Limits;
import io.leasehold.store.core.SessionId;
import java.nio.ByteBuffer;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The acquire fields of entry format 2. {@link FixturesTest} covers the bytes without them. */
final class ValueCodecTest {

  private final BatchCodec codec = new BatchCodec(Limits.DEFAULT);

  private static Batch batch(String value, String reclaimFrom) {
    return Batch.of(
        new SessionId(1, 2),
        3,
        List.of(new Command.Acquire("printer", "a", 1, 1, true, true, value, reclaimFrom)));
  }

  @Test
  void eachFieldNeedsFormat2() {
    assertThat(codec.format(batch("", ""))).isEqualTo(1);
    for (Batch batch : List.of(batch("é".repeat(512), ""), batch("", "shop/"))) {
      assertThat(codec.format(batch)).isEqualTo(2);
      assertThat(codec.decode(ByteBuffer.wrap(codec.encode(batch)))).isEqualTo(batch);
    }
  }

  @Test
  void oversizedValueIsMalformed() {
    assertThatThrownBy(
            () -> codec.decode(ByteBuffer.wrap(codec.encode(batch("é".repeat(513), "")))))
        .hasMessageContaining("value has more than 1024 bytes");
  }

  @Test
  void explicitEmptyValueCannotEnterAFormat1Entry() {
    var proto = CommandFields.toProto(batch("", "").commands().getFirst()).toBuilder();
    proto.getAcquireBuilder().setValue("");

    assertThatThrownBy(() -> CommandFields.command(proto.build()))
        .hasMessageContaining("must be omitted");
  }
}
