package io.leasehold.store;

import io.leasehold.Internal;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.Charset;
import java.nio.charset.CodingErrorAction;
import java.nio.charset.StandardCharsets;
import org.apache.commons.io.ByteOrderMark;
import org.apache.commons.io.input.BOMInputStream;
import org.apache.ratis.thirdparty.com.google.common.base.CharMatcher;

/**
 * Reads text that a person has saved or pasted.
 *
 * @hidden
 */
@Internal
public final class InputText {

  private static final CharMatcher PADDING = CharMatcher.whitespace().or(CharMatcher.is('\uFEFF'));

  private InputText() {}

  /**
   * Decodes UTF-8, or UTF-16 with a byte order mark, and drops the mark.
   *
   * @throws CharacterCodingException if the bytes are invalid, and the action is to report them
   */
  public static String decode(byte[] bytes, CodingErrorAction onInvalid) throws IOException {
    try (BOMInputStream in =
        BOMInputStream.builder()
            .setByteArray(bytes)
            .setByteOrderMarks(ByteOrderMark.UTF_8, ByteOrderMark.UTF_16LE, ByteOrderMark.UTF_16BE)
            .get()) {
      Charset charset =
          in.hasBOM() ? Charset.forName(in.getBOMCharsetName()) : StandardCharsets.UTF_8;
      ByteBuffer text = ByteBuffer.wrap(in.readAllBytes());
      return charset.newDecoder().onMalformedInput(onInvalid).decode(text).toString();
    }
  }

  /** Removes leading and trailing whitespace, no-break spaces and byte order marks. */
  public static String strip(String text) {
    return PADDING.trimFrom(text);
  }
}
