package io.leasehold.server.run;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Passes on this process' inherited descriptors above 2. Java closes them in a child, so a shell
 * reopens them through {@code /proc}. Sockets cannot be reopened. A reopened file would have its
 * own offset, and two writers would overwrite each other unless both append.
 */
final class Descriptors {

  private static final Pattern WITHOUT_OFFSET = Pattern.compile("pipe:.*|/dev/(null|tty|pts/\\d+)");

  /** Exported variables that bash would overwrite or remove. */
  private static final List<String> RESET_BY_BASH =
      List.of("SHELLOPTS", "BASHOPTS", "IFS", "OPTIND", "OPTERR", "PS1", "PS2", "PS4");

  private static final int O_ACCMODE = 3;
  private static final int O_RDONLY = 0;
  private static final int O_WRONLY = 1;
  private static final int O_APPEND = 0x400;
  private static final int O_CLOEXEC = 0x80000;

  private Descriptors() {}

  /**
   * Returns a command prefix that restores the descriptors. Must be called before this process
   * opens pipes of its own.
   */
  static List<String> inheritingPrefix() {
    String redirections =
        ProcFs.list("/proc/" + ProcessHandle.current().pid() + "/fd").stream()
            .map(Descriptors::redirection)
            .collect(Collectors.joining());
    if (redirections.isEmpty()) {
      return List.of();
    }
    // Other shells cannot name descriptors above 9. The options skip all startup files.
    List<String> bash =
        Tools.prefix("bash", "--norc", "-pc", "exec -- \"$@\"" + redirections, "leasehold run");
    String[] restored =
        RESET_BY_BASH.stream()
            .filter(System.getenv()::containsKey)
            .map(name -> name + "=" + System.getenv(name))
            .toArray(String[]::new);
    return restored.length == 0 ? bash : Tools.concat(bash, Tools.prefix("env", restored));
  }

  private static String redirection(Path link) {
    int number = Integer.parseInt(link.getFileName().toString());
    try {
      int flags = flags(number);
      if (number <= 2 || (flags & O_CLOEXEC) != 0) {
        return "";
      }
      for (int standard = 0; standard <= 2; standard++) {
        if (flags == flags(standard)
            && Files.isSameFile(link, link.resolveSibling(Integer.toString(standard)))) {
          return " " + number + ">&" + standard;
        }
      }
      int mode = flags & O_ACCMODE;
      boolean equivalent =
          WITHOUT_OFFSET.matcher(Files.readSymbolicLink(link).toString()).matches()
              || (mode == O_WRONLY && (flags & O_APPEND) != 0 && Files.isRegularFile(link));
      if (!equivalent || !(mode == O_RDONLY ? Files.isReadable(link) : Files.isWritable(link))) {
        return "";
      }
      return " " + number + (mode == O_RDONLY ? "<" : mode == O_WRONLY ? ">>" : "<>") + link;
    } catch (IOException _) {
      return ""; // closed since it was listed, like the listing's own descriptor
    }
  }

  private static int flags(int number) throws IOException {
    String info = Files.readString(Path.of("/proc/self/fdinfo/" + number));
    return Integer.parseInt(ProcFs.field(info, "flags"), 8);
  }
}
