package io.leasehold.store.config;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.Charset;
import java.nio.charset.CodingErrorAction;
import java.nio.charset.StandardCharsets;
import java.util.function.Function;
import org.apache.commons.io.ByteOrderMark;
import org.apache.commons.io.input.BOMInputStream;
import org.apache.ratis.thirdparty.com.google.common.base.CharMatcher;
import org.apache.ratis.thirdparty.com.google.common.net.HostAndPort;

/** Reads text that a person has saved or pasted. */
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

  /**
   * Splits {@code host:port} or {@code [host]:port}. The caller checks the host's characters.
   *
   * @param lowestPort 0 or 1
   * @param failure makes the exception from a cause that lacks its subject, such as "has no port"
   */
  public static HostAndPort address(
      String text, int lowestPort, Function<String, IllegalArgumentException> failure) {
    if (text.contains("://")) {
      throw failure.apply("must be written without a URL scheme");
    }
    if (text.lastIndexOf(':') <= text.lastIndexOf(']')) {
      throw failure.apply("has no port");
    }
    String badPort = "has an invalid port, which must be " + lowestPort + " to 65535";
    HostAndPort address;
    try {
      // Guava allows brackets only around IPv6, but a template for both families always has them.
      address = HostAndPort.fromString(text.replaceFirst("^\\[([^:\\]]+)]:", "$1:"));
    } catch (IllegalArgumentException _) {
      throw failure.apply(text.matches(".*:\\d{5,}") ? badPort : "is malformed");
    }
    if (!address.hasPort() || !address.getHost().matches("[^\\[\\]]+")) {
      throw failure.apply("is malformed");
    }
    if (address.getPort() < lowestPort) {
      throw failure.apply(badPort);
    }
    return address;
  }
}
