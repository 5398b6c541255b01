package io.leasehold.server.cli;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import picocli.CommandLine.Help.Ansi.Style;

/** A text table whose columns are as wide as their widest cells. */
final class Table {

  private final List<Cell[]> rows = new ArrayList<>();

  Table(String... heading) {
    rows.add(cells(Style.bold, heading));
  }

  /** A cell, with its style on a terminal. */
  record Cell(String text, Style style) {

    static Cell plain(String text) {
      return new Cell(text, Style.reset);
    }

    /** Returns the width in terminal columns. */
    int width() {
      int width = 0;
      for (int i = 0; i < text.length(); ) {
        int c = text.codePointAt(i);
        width += c < 0x80 ? 1 : width(c);
        i += Character.charCount(c);
      }
      return width;
    }

    private static int width(int c) {
      return switch (Character.getType(c)) {
        case Character.NON_SPACING_MARK, Character.ENCLOSING_MARK -> 0;
        default -> isWide(c) ? 2 : 1;
      };
    }

    /** Terminals give East Asian characters and emoji two columns. */
    private static boolean isWide(int c) {
      return switch (Character.UnicodeScript.of(c)) {
        case HAN, HIRAGANA, KATAKANA, HANGUL, BOPOMOFO, YI -> c < 0xFF61 || c > 0xFFDC;
        default ->
            (c >= 0x3000 && c <= 0x303E)
                || (c >= 0x30FB && c <= 0x30FC)
                || (c >= 0xFF01 && c <= 0xFF60)
                || (c >= 0xFFE0 && c <= 0xFFE6)
                || (c >= 0x1F300 && c <= 0x1FAFF);
      };
    }

    String styled(Colors colors) {
      return style == Style.reset ? text : colors.paint(style, text);
    }
  }

  void add(String... cells) {
    rows.add(cells(Style.reset, cells));
  }

  void add(Cell... cells) {
    rows.add(cells);
  }

  private static Cell[] cells(Style style, String... texts) {
    return Arrays.stream(texts).map(text -> new Cell(text, style)).toArray(Cell[]::new);
  }

  String text(Colors colors) {
    int columns = rows.getFirst().length;
    int[] widths = new int[columns];
    for (Cell[] row : rows) {
      for (int i = 0; i < columns; i++) {
        widths[i] = Math.max(widths[i], row[i].width());
      }
    }
    StringBuilder text = new StringBuilder();
    for (Cell[] row : rows) {
      int last = columns - 1;
      while (last > 0 && row[last].text().isBlank()) {
        last--;
      }
      for (int i = 0; i < last; i++) {
        text.append(row[i].styled(colors)).append(" ".repeat(widths[i] - row[i].width() + 2));
      }
      text.append(row[last].styled(colors)).append('\n');
    }
    return text.toString();
  }
}
