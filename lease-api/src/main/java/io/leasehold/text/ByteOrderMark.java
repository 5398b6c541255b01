package io.leasehold.text;

import io.leasehold.Internal;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;

/**
 * Decodes text files that Windows editors and PowerShell have saved with a byte order mark.
 *
 * @hidden
 */
@Internal
public final class ByteOrderMark {

  private ByteOrderMark() {}

  /** Returns UTF-16 if the bytes start with its mark, and UTF-8 otherwise. */
  public static Charset charsetOf(byte[] bytes) {
    char mark = bytes.length < 2 ? 0 : ByteBuffer.wrap(bytes).getChar();
    return mark == 0xFEFF || mark == 0xFFFE ? StandardCharsets.UTF_16 : StandardCharsets.UTF_8;
  }

  /**
   * Returns the text without its mark.
   *
   * @throws CharacterCodingException if the bytes are neither UTF-8 nor UTF-16 with a mark
   */
  public static String decode(byte[] bytes) throws CharacterCodingException {
    String text = charsetOf(bytes).newDecoder().decode(ByteBuffer.wrap(bytes)).toString();
    return text.startsWith("\uFEFF") ? text.substring(1) : text;
  }
}
