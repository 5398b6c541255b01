package io.leasehold.server.cli;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.leasehold.internal.text.Quoted;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import picocli.CommandLine;
import picocli.CommandLine.ParameterException;

/**
 * Rejects input that the locale could not decode. The JVM replaces such bytes with U+FFFD, which
 * would name another lease or file.
 */
final class LocaleInput {
  private static final String ENCODING = System.getProperty("sun.jnu.encoding", "unknown");

  private LocaleInput() {}

  /** Checks picocli's stack, which has the first argument last. */
  static void checkArguments(CommandLine command, List<String> stack) {
    String previous = "";
    for (int i = stack.size() - 1; i >= 0; i--) {
      String argument = stack.get(i);
      // The text of --reason identifies no lease or file, so a garbled one must not block a
      // revocation.
      boolean isReason = previous.equals("--reason") || argument.startsWith("--reason=");
      previous = argument;
      if (!isReason && isGarbled(argument, "cmdline")) {
        throw new ParameterException(command, problem("the argument " + Quoted.text(argument)));
      }
    }
  }

  /** Returns the value. An error omits it, because it may be a password. */
  static String checkedVariable(String name, String value) {
    if (isGarbled(value, "environ")) {
      throw new CommandFailedException(problem(name));
    }
    return value;
  }

  /**
   * The JVM resolves a relative path against the garbled name of the working directory. That
   * remains allowed if a directory of that name exists, because a node may have its data there.
   */
  static Path checkedPath(String text) {
    Path path = Path.of(text);
    if (!path.isAbsolute()
        && System.getProperty("user.dir", "").indexOf('\uFFFD') >= 0
        && !Files.isDirectory(Path.of("").toAbsolutePath())) {
      throw new IllegalArgumentException(problem("the working directory's name"));
    }
    return path;
  }

  /**
   * Returns whether the JVM failed to decode the text. A lease or directory may really have U+FFFD
   * in its name, so the text is compared with the process' original bytes in {@code /proc}.
   */
  private static boolean isGarbled(String text, String procFile) {
    if (text.indexOf('\uFFFD') < 0) {
      return false;
    }
    try {
      return !ENCODING.equals(UTF_8.name())
          || !Files.readString(Path.of("/proc/self", procFile)).contains(text);
    } catch (IOException malformedOrMissing) {
      return true;
    }
  }

  private static String problem(String subject) {
    return "%s is not valid in this locale's encoding, %s; use UTF-8 and set LC_ALL=C.UTF-8"
        .formatted(subject, ENCODING);
  }
}
