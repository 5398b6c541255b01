package io.leasehold.server;

import io.leasehold.server.cli.LeaseholdCommand;
import io.leasehold.server.node.NodeLog;
import java.util.Locale;

/** The entry point of the server and harness jars. */
public final class Main {

  private Main() {}

  /** Runs one command and exits with its code. */
  public static void main(String[] args) {
    // Use locale-independent formats, because programs parse the output.
    Locale.setDefault(Locale.Category.FORMAT, Locale.ROOT);
    NodeLog.errorsOnly();
    int code = LeaseholdCommand.executeAsMain(args);
    GrpcEventLoops.pause();
    System.exit(code);
  }
}
