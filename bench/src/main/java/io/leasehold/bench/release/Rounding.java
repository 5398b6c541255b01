package io.leasehold.bench.release;

import java.math.BigDecimal;
import java.math.MathContext;
import java.util.Locale;
import java.util.regex.Pattern;

/** Limits a page's figures to three significant digits, because a repeated run changes the rest. */
final class Rounding {

  private static final Pattern NUMBER = Pattern.compile("\\d+(,\\d{3})*(\\.\\d+)?");
  private static final MathContext DIGITS = new MathContext(3);
  private static final BigDecimal MILLION = BigDecimal.valueOf(1_000_000);

  private Rounding() {}

  /** Rounds each number in a table's cell. */
  static String of(String cell) {
    return NUMBER
        .matcher(cell)
        .replaceAll(number -> format(new BigDecimal(number.group().replace(",", ""), DIGITS)));
  }

  private static String format(BigDecimal value) {
    return value.compareTo(MILLION) < 0
        ? String.format(Locale.ROOT, "%,." + Math.max(0, value.scale()) + "f", value)
        : format(value.movePointLeft(6)) + " million";
  }
}
