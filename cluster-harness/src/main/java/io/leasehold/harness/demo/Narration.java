package io.leasehold.harness.demo;

import java.io.PrintWriter;
import java.nio.charset.Charset;
import picocli.CommandLine.Help.Ansi;
import picocli.CommandLine.Option;

/** The output format option of the {@code demo} and {@code drill} commands. */
final class Narration {

  @Option(names = "--json", description = "Print one JSON object per line.")
  private boolean json;

  Narrator narrator(PrintWriter out) {
    return json
        ? new JsonNarrator(out, System::nanoTime)
        : new TextNarrator(out, outputCharset(), Ansi.AUTO.enabled(), System::nanoTime);
  }

  /** Returns the charset of stdout, which may differ from the default charset since Java 18. */
  private static Charset outputCharset() {
    String name = System.getProperty("stdout.encoding", System.getProperty("native.encoding"));
    return name == null ? Charset.defaultCharset() : Charset.forName(name);
  }
}
