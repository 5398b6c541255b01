package io.leasehold.harness.demo;

import java.io.PrintWriter;
import picocli.CommandLine.Help.Ansi;
import picocli.CommandLine.Option;

/** The output format option of the {@code demo} and {@code drill} commands. */
final class Narration {

  @Option(names = "--json", description = "Print one JSON object per line.")
  private boolean json;

  Narrator narrator(PrintWriter out) {
    return json
        ? new JsonNarrator(out, System::nanoTime)
        : new TextNarrator(out, System.out.charset(), Ansi.AUTO.enabled(), System::nanoTime);
  }
}
