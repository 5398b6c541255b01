package io.leasehold.harness.chaos.workload;

import java.util.Locale;
import picocli.CommandLine;

/** The entry point of a node's process in a chaos run. */
public final class WorkloadMain {

  private WorkloadMain() {}

  /** Runs until the close command arrives or standard input is closed. */
  public static void main(String[] arguments) {
    // Use locale-independent formats, because programs parse the output.
    Locale.setDefault(Locale.Category.FORMAT, Locale.ROOT);
    int code = new CommandLine(new WorkloadCommand()).execute(arguments);
    // Skips the shutdown hooks, which may hang on a full or failing disk.
    Runtime.getRuntime().halt(code);
  }
}
