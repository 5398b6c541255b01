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

  /**
   * Whether the history violates no rule.
   *
   * @param safetyOnly whether to disregard the {@linkplain Rule#isTimeBound() time bounds}
   */
  public boolean passes(boolean safetyOnly) {
    return verdict.violations().stream()
        .allMatch(violation -> safetyOnly && violation.rule().isTimeBound());
  }

  /** Prints the verdict on all rules. */
  public void print(PrintWriter out) {
    print(out, false);
  }

  /**
   * Prints the verdict, with the evidence of its violations.
   *
   * @param safetyOnly whether exceeded time bounds are printed without failing the verdict
   */
  public void print(PrintWriter out, boolean safetyOnly) {
    VerdictText text = new VerdictText(history, verdict);
    text.print(out);
    text.printConclusion(out, passes(safetyOnly));
    out.flush();
  }

  /** Writes a self-contained HTML report. */
  public void writeReport(Path file) throws IOException {
    HtmlReport.write(file, history, verdict);
  }
}
