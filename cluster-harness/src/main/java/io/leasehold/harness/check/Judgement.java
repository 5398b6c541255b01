package io.leasehold.harness.check;

import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;

/** A history with its verdict, which can be rendered as text or HTML. */
public final class Judgement {

  private final History history;
  private final Verdict verdict;

  Judgement(History history, Verdict verdict) {
    this.history = history;
    this.verdict = verdict;
  }

  public Verdict verdict() {
    return verdict;
  }

  /** Prints a human-readable summary. */
  public void print(PrintWriter out) {
    new VerdictText(history, verdict).print(out);
  }

  /** Writes a self-contained HTML report. */
  public void writeReport(Path file) throws IOException {
    HtmlReport.write(file, history, verdict);
  }
}
