package io.leasehold.server.run;

import java.lang.ProcessBuilder.Redirect;
import java.util.List;

/**
 * The signals, stdout and file descriptors that this process passes on to the command.
 *
 * @param prefix goes before the command to restore inherited descriptors
 */
record Wrapper(Signals signals, Redirect stdout, List<String> prefix) {

  /** Changes nothing in a JVM that also runs other code. */
  static Wrapper inSharedJvm() {
    return new Wrapper(Signals.none(), Redirect.INHERIT, List.of());
  }

  /** Takes over this JVM's signals and stdout, permanently. */
  static Wrapper takeOverJvm() {
    JdkInternals.suppressUnsafeWarning();
    List<String> prefix = Descriptors.inheritingPrefix();
    Redirect stdout = JdkInternals.duplicateStdout().orElse(Redirect.INHERIT);
    if (!stdout.equals(Redirect.INHERIT)) {
      System.out.close(); // redirects descriptor 1, and so thread dumps, to /dev/null
    }
    return new Wrapper(Signals.catchAll(), stdout, prefix);
  }

  /** Process 1 inherits all orphans, which remain zombies until it collects them. */
  static void reapOrphans() {
    if (ProcessHandle.current().pid() == 1) {
      ProcessHandle.current()
          .children()
          .filter(child -> !ProcFs.isRunning(child))
          .forEach(JdkInternals::reap);
    }
  }
}
