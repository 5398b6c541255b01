package io.leasehold.harness.cli;

import io.leasehold.platform.OperatingSystem;
import java.io.Console;
import java.util.Optional;
import picocli.CommandLine;
import picocli.CommandLine.Help.Ansi.Style;

/** ANSI colours, enabled on a terminal unless {@code NO_COLOR} is set. */
record Colors(boolean enabled) {
  private static final String MODE = "picocli.ansi";

  /**
   * Keeps colours out of this JVM's redirected output, unless the user forces them. On Windows,
   * picocli takes a variable such as {@code TERM} as proof of a terminal.
   */
  static void restrictToTerminal() {
    if (OperatingSystem.current() == OperatingSystem.WINDOWS
        && System.getProperty(MODE) == null
        && System.getenv().getOrDefault("CLICOLOR_FORCE", "0").equals("0")
        && !hasTerminal()) {
      System.setProperty(MODE, "false");
    }
  }

  private static boolean hasTerminal() {
    Optional<Console> console = Optional.ofNullable(System.console());
    try {
      // Java 22 to 24 also have a console if the output is redirected.
      return console.isPresent()
          && (boolean) Console.class.getMethod("isTerminal").invoke(console.get());
    } catch (ReflectiveOperationException beforeJava22) {
      return true;
    }
  }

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
