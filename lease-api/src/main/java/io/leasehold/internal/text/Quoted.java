package io.leasehold.internal.text;

/**
 * Sanitizes untrusted text for logs and messages: escapes line breaks and terminal control
 * characters, and limits the length.
 */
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

  /**
   * Returns a whole log message with its invisible characters escaped, such as the bidirectional
   * marks and Unicode line separators that names may contain. Control characters remain, because
   * names cannot contain them and a message may have several lines.
   */
  public static String visible(String message) {
    StringBuilder visible = new StringBuilder(message.length());
    for (int i = 0; i < message.length(); ) {
      int c = message.codePointAt(i);
      append(visible, c, isPrintable(c) || Character.isISOControl(c));
      i += Character.charCount(c);
    }
    return visible.toString();
  }

  private static void append(StringBuilder text, int c, boolean unchanged) {
    if (unchanged) {
      text.appendCodePoint(c);
    } else {
      text.append("\\u%04x".formatted(c));
    }
  }

  private static String escaped(String text, int max) {
    StringBuilder escaped = new StringBuilder();
    int i = 0;
    for (int count = 0; i < text.length() && count < max; count++) {
      int c = text.codePointAt(i);
      append(escaped, c, isPrintable(c));
      i += Character.charCount(c);
    }
    return i < text.length() ? escaped + "…" : escaped.toString();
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
