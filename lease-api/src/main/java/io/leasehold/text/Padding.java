package io.leasehold.text;

import io.leasehold.Internal;

/**
 * Invisible characters that editors and copy-and-paste leave around a configuration value.
 *
 * @hidden
 */
@Internal
public final class Padding {

  private static final int BYTE_ORDER_MARK = 0xFEFF;

  private Padding() {}

  /** Removes leading and trailing whitespace, no-break spaces and byte order marks. */
  public static String strip(String text) {
    int start = 0;
    int end = text.length();
    while (start < end && isPadding(text.charAt(start))) {
      start++;
    }
    while (start < end && isPadding(text.charAt(end - 1))) {
      end--;
    }
    return text.substring(start, end);
  }

  private static boolean isPadding(char c) {
    return Character.isWhitespace(c) || Character.isSpaceChar(c) || c == BYTE_ORDER_MARK;
  }
}
