package io.leasehold.store.config;

import static java.nio.charset.CodingErrorAction.REPLACE;
import static java.nio.charset.CodingErrorAction.REPORT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class InputTextTest {

  @ParameterizedTest
  @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE"})
  void byteOrderMarkDoesNotChangeTheText(Charset charset) throws IOException {
    for (String text : List.of("", "a", "größe=\uD83D\uDD12\r\n".repeat(2_000))) {
      assertThat(InputText.decode(("\uFEFF" + text).getBytes(charset), REPORT)).isEqualTo(text);
      assertThat(InputText.decode(text.getBytes(StandardCharsets.UTF_8), REPORT)).isEqualTo(text);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"6772f6df65", "efbb", "efbbbfff", "fffe61", "feffd83d"})
  void invalidBytesAreReportedOrReplaced(String hex) throws IOException {
    byte[] bytes = HexFormat.of().parseHex(hex);

    assertThatThrownBy(() -> InputText.decode(bytes, REPORT))
        .isInstanceOf(CharacterCodingException.class);
    assertThat(InputText.decode(bytes, REPLACE)).contains("\uFFFD");
  }

  @Test
  void onlyTheEndsAreStripped() {
    assertThat(InputText.strip("\uFEFF \u00a0a\u00a0 b\u202f\u3000\t\r\n")).isEqualTo("a\u00a0 b");
  }
}
