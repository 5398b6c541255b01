package io.leasehold.text;

import io.leasehold.Internal;

/**
 * Sanitizes untrusted text for logs and messages: escapes line breaks and terminal control
 * characters, and limits the length.
 *
 * @hidden
 */
@Internal
public final class Quoted {

  private static final int QUOTE_MAX = 80;
  private static final int LINE_MAX = 400;

  private Quoted() {}

  /** Returns the text quoted, escaped and truncated to 80 characters. */
  public static String text(String text) {
    return '"' + escaped(text, QUOTE_MAX) + '"';
  }

  /** Returns a message that may contain untrusted text, escaped and truncated to 400 characters. */
  public static String line(String text) {
    return escaped(text, LINE_MAX);
  }

  private static String escaped(String text, int max) {
    StringBuilder escaped = new StringBuilder();
    text.codePoints()
        .limit(max)
        .forEach(
            c -> {
              if (isPrintable(c)) {
                escaped.appendCodePoint(c);
              } else {
                escaped.append("\\u%04x".formatted(c));
              }
            });
    if (text.codePointCount(0, text.length()) > max) {
      escaped.append('…');
    }
    return escaped.toString();
  }

  /** Unicode line separators and bidirectional marks also count as unprintable. */
  private static boolean isPrintable(int c) {
    return switch (Character.getType(c)) {
      case Character.CONTROL,
          Character.FORMAT,
          Character.SURROGATE,
          Character.LINE_SEPARATOR,
          Character.PARAGRAPH_SEPARATOR ->
          false;
      default -> true;
    };
  }
}
