package io.leasehold.fencing;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.util.Arrays;
import java.util.stream.IntStream;

/**
 * The bytes of a {@link FencedFile}: a big-endian token, then the data. The format has no marker,
 * so a text file can be recognized only by its first eight bytes.
 */
final class FencedContent {

  /** No smaller token has a first byte that occurs in text. The providers' tokens are smaller. */
  static final long LARGE_TOKEN = 1L << 56;

  private final byte[] bytes;

  /** Wraps at least eight bytes. */
  FencedContent(byte[] bytes) {
    this.bytes = bytes;
  }

  static ByteBuffer encode(long token, byte[] data) {
    return ByteBuffer.allocate(Long.BYTES + data.length).putLong(token).put(data).flip();
  }

  long token() {
    return ByteBuffer.wrap(bytes).getLong();
  }

  byte[] data() {
    return Arrays.copyOfRange(bytes, Long.BYTES, bytes.length);
  }

  /** Whether the header has no ASCII control character, apart from tabs and line breaks. */
  boolean startsWithText() {
    return IntStream.range(0, Long.BYTES)
        .map(i -> Byte.toUnsignedInt(bytes[i]))
        .allMatch(c -> (c >= ' ' && c != 0x7F) || c == '\t' || c == '\n' || c == '\r');
  }

  /** Whether that text is also valid UTF-8, whose last character may continue after the header. */
  boolean startsWithUtf8Text() {
    ByteBuffer header = ByteBuffer.wrap(bytes, 0, Long.BYTES);
    return startsWithText()
        && !UTF_8.newDecoder().decode(header, CharBuffer.allocate(Long.BYTES), false).isError();
  }
}
