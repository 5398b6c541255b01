package io.leasehold.server.cli;

import java.util.LinkedHashMap;
import java.util.Map;
import picocli.CommandLine.Help.Ansi.Style;

/** An indented list of names and aligned values. */
final class Fields {
  private final Colors colors;
  private final Map<String, String> values = new LinkedHashMap<>();

  Fields(Colors colors) {
    this.colors = colors;
  }

  Fields add(String name, Object value) {
    values.put(name, value.toString());
    return this;
  }

  String text() {
    int width = values.keySet().stream().mapToInt(String::length).max().orElse(0) + 2;
    StringBuilder text = new StringBuilder();
    values.forEach((name, value) ->
        text.append("  ")
            .append(colors.paint(Style.bold, name))
            .append(" ".repeat(width - name.length()))
            .append(value)
            .append('\n'));
    return text.toString();
  }
}
