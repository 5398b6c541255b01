package io.leasehold.harness.cli;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.PrintWriter;
import java.io.Writer;
import java.nio.charset.Charset;
import java.nio.charset.CharsetEncoder;
import picocli.CommandLine;

/** Escapes the characters that the locale lacks, which the JVM would print as question marks. */
final class LocaleOutput extends Writer {
  private final PrintWriter target;
  private final CharsetEncoder encoder;

  private LocaleOutput(PrintWriter target, Charset charset) {
    this.target = target;
    this.encoder = charset.newEncoder();
  }

  /** Makes a command line write JSON in UTF-8, and text in the locale's encoding. */
  static void install(CommandLine root) {
    root.setOut(escaping(root.getOut(), "sun.stdout.encoding"));
    root.setErr(escaping(root.getErr(), "sun.stderr.encoding"));
    CommandLine.IExecutionStrategy strategy = root.getExecutionStrategy();
    root.setExecutionStrategy(
        parsed -> {
          if (parsed.asCommandLineList().stream()
              .anyMatch(command -> command.getParseResult().matchedOptionValue("--json", false))) {
            root.setOut(new PrintWriter(System.out, true, UTF_8));
          }
          return strategy.execute(parsed);
        });
  }

  /**
   * Wraps a writer to escape the characters that its charset lacks. Determines the charset as
   * picocli does.
   */
  private static PrintWriter escaping(PrintWriter target, String property) {
    String name = System.getProperty(property);
    Charset charset =
        name != null && Charset.isSupported(name)
            ? Charset.forName(name)
            : Charset.defaultCharset();
    return charset.equals(UTF_8)
        ? target
        : new PrintWriter(new LocaleOutput(target, charset), true);
  }

  @Override
  public void write(char[] text, int offset, int length) {
    for (int i = offset; i < offset + length; i++) {
      if (encoder.canEncode(text[i])) {
        target.write(text[i]);
      } else {
        target.write("\\u%04x".formatted((int) text[i]));
      }
    }
  }

  @Override
  public void flush() {
    target.flush();
  }

  @Override
  public void close() {
    target.close();
  }
}
