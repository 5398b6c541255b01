package io.leasehold.server.wire;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class WireTest {

  private static String array(Stream<?> elements) {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    Wire.writeArray(elements, out);
    return out.toString(UTF_8);
  }

  @Test
  void escapesControlsAndLineSeparatorsButNoOtherText() {
    String text = "~\u007f\u0080\u009f\u00a0é\u2028\u2029😀\n";
    String json = "\"~\\u007f\\u0080\\u009f\u00a0é\\u2028\\u2029😀\\n\"";

    assertThat(Wire.text(Map.of(text, text))).isEqualTo("{" + json + ":" + json + "}");
    assertThat(array(Stream.of(text, text))).isEqualTo("[" + json + "," + json + "]");
  }

  @Test
  void arrayThatExceedsTheWritersBuffersEqualsItsText() {
    List<String> elements = IntStream.range(0, 5_000).mapToObj(i -> i + "😀\u0085").toList();

    assertThat(array(elements.stream())).isEqualTo(Wire.text(elements));
    assertThat(array(Stream.empty())).isEqualTo("[]");
  }
}
