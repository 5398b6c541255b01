package io.leasehold.store.member.storage;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.leasehold.store.core.Seeds;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** Seeded mutations of each parser's valid input. Repeat one with {@code -Dseed=N}. */
final class ParserFuzzTest {

  private static final List<String> TOKENS =
      List.of(
          "\n",
          "=",
          ",",
          ":",
          "[",
          "]",
          " ",
          "-",
          "\\",
          "\\u",
          "\\n",
          "9".repeat(20),
          "x".repeat(5_000),
          "\0".repeat(1_024));

  @TempDir Path dir;

  @ParameterizedTest
  @EnumSource
  void mutatedInputIsAcceptedConsistentlyOrRejectedClearly(FuzzTarget target) throws IOException {
    byte[] valid = target.prepare(dir);
    target.check(dir, valid);
    for (long seed : Seeds.upTo(target.runs).toArray()) {
      byte[] input = mutate(valid, new SplittableRandom(seed));
      assertThatCode(() -> target.check(dir, input))
          .as("%s, seed %s", target, seed)
          .doesNotThrowAnyException();
    }
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "group=|gruop=|no group id",
        "0001-0000-000000000002|0000-0000-000000000000|invalid group id",
        "peers=|peers=n3=h:1,n3=h:2,|duplicate member",
        "listed=|listed=n1=h:1,|duplicate member"
      })
  void inconsistentIdentityIsReportedAsDamaged(String from, String to, String cause)
      throws IOException {
    String valid = new String(FuzzTarget.IDENTITY.prepare(dir), ISO_8859_1);
    Files.writeString(dir.resolve(NodeIdentity.FILE), valid.replace(from, to));

    assertThatThrownBy(() -> NodeIdentity.read(dir, FuzzTarget.config(dir)))
        .hasMessageContainingAll("node.properties is damaged", cause);
  }

  private static byte[] mutate(byte[] valid, SplittableRandom random) {
    StringBuilder bytes = new StringBuilder(new String(valid, ISO_8859_1));
    for (int left = 1 + random.nextInt(3); left > 0 && !bytes.isEmpty(); left--) {
      int from = random.nextInt(bytes.length());
      int to = Math.min(bytes.length(), from + 1 + random.nextInt(40));
      switch (random.nextInt(8)) {
        case 0 -> bytes.setLength(from);
        case 1 -> bytes.delete(from, to);
        case 2 -> bytes.insert(from, bytes.substring(from, to));
        case 3, 4 -> bytes.insert(from, TOKENS.get(random.nextInt(TOKENS.size())));
        default -> bytes.setCharAt(from, (char) (bytes.charAt(from) ^ (1 << random.nextInt(8))));
      }
    }
    return bytes.toString().getBytes(ISO_8859_1);
  }
}
