package io.leasehold.server.cli;

import picocli.CommandLine;
import picocli.CommandLine.Help.Ansi.Style;

/** ANSI colours, if picocli enables them. Avoids its markup, which a lease name may contain. */
record Colors(boolean enabled) {

  static Colors of(CommandLine commandLine) {
    return new Colors(commandLine.getColorScheme().ansi().enabled());
  }

  /** Ends with a full reset, because many terminals read "bold off" as a double underline. */
  String paint(Style style, String text) {
    return enabled && !text.isEmpty() ? style.on() + text + Style.reset.on() : text;
  }

  String line(Style style, String text) {
    return paint(style, text) + "\n";
  }
}
