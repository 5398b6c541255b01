package io.leasehold.server.cli;

import io.leasehold.server.node.Journal;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import picocli.CommandLine;

/** Reports a failed write to stdout, which {@link System#out} would hide. */
final class LostOutput {

  /**
   * The commands whose result is not their output. They keep their exit code, because a script
   * would repeat a failed one: a second revocation, for example, ends the next holder's lease.
   */
  private static final Set<Class<?>> WITH_EFFECT =
      Set.of(
          NodeCommand.class,
          RevokeCommand.class,
          JobChange.Run.class,
          JobChange.Skip.class,
          JobChange.Remove.class,
          MembersAddCommand.class,
          MembersRemoveCommand.class,
          TransferCommand.class,
          SnapshotCommand.class,
          SnapshotSaveCommand.class,
          SnapshotRestoreCommand.class,
          RecoverCommand.class);

  private static final String PROBLEM =
      "cannot write to stdout, so the output is incomplete; check the free space where it is redirected";

  // The file types of stat(2).
  private static final int TYPE_MASK = 0xF000;
  private static final int PIPE = 0x1000;
  private static final int SOCKET = 0xC000;

  private LostOutput() {}

  /** Returns the exit code of a command that has ended with the given one. */
  static int check(CommandLine root, int exitCode) {
    if (!System.out.checkError() || mayHaveLostItsReader()) {
      return exitCode;
    }
    List<CommandLine> commands = root.getParseResult().asCommandLineList();
    CommandLine last = commands.getLast();
    Object command = last.getCommand();
    if (command instanceof RunCommand) {
      return exitCode; // It has closed System.out, and passed stdout to its command.
    }
    String name = last.getCommandSpec().qualifiedName();
    boolean keepsCode = WITH_EFFECT.contains(command.getClass());
    Journal journal = Journal.ofStderr();
    last.getErr()
        .println(
            keepsCode
                ? journal.warning("warning: " + PROBLEM)
                : journal.error(name + ": " + PROBLEM));
    last.getErr().flush();
    return keepsCode || exitCode != 0 ? exitCode : CommandLine.ExitCode.SOFTWARE;
  }

  /** A reader may leave early on purpose, as in {@code watch | head -1}. */
  private static boolean mayHaveLostItsReader() {
    try {
      int type = (Integer) Files.getAttribute(Path.of("/dev/stdout"), "unix:mode") & TYPE_MASK;
      return type == PIPE || type == SOCKET;
    } catch (IOException | UnsupportedOperationException unknown) {
      return true;
    }
  }
}
