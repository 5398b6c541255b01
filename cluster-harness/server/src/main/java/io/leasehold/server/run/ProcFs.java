package io.leasehold.server.run;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Reads Linux' {@code /proc}. Results are empty or false if the process has exited, if access is
 * denied, and on other systems.
 */
final class ProcFs {

  private static final int GROUP_FIELD = 5;
  private static final int SESSION_FIELD = 6;
  private static final int START_TIME_FIELD = 22;

  private ProcFs() {}

  /**
   * Returns whether {@code /proc} shows the environments of this system's processes. One that was
   * mounted in another PID namespace has other ids.
   */
  static boolean isAvailable() {
    String pid = Long.toString(ProcessHandle.current().pid());
    return field(read(Path.of("/proc/self/status")), "Pid").equals(pid)
        && Files.exists(Path.of("/proc", pid, "environ"));
  }

  /** Returns whether the process is alive and not a zombie, which Java reports as alive. */
  static boolean isRunning(ProcessHandle process) {
    String status = read(process, "status");
    return process.isAlive()
        && !(field(status, "State").startsWith("Z") && field(status, "Threads").equals("1"));
  }

  static boolean isStopped(ProcessHandle process) {
    return field(read(process, "status"), "State").startsWith("T");
  }

  /** Matches the signals that the process ignores at the time of this call. */
  static Predicate<Signal> ignoredBy(ProcessHandle process) {
    String hex = field(read(process, "status"), "SigIgn");
    BigInteger mask = hex.isEmpty() ? BigInteger.ZERO : new BigInteger(hex, 16);
    return signal -> mask.testBit(signal.number() - 1);
  }

  /** Returns the name that {@code ps} shows, which is a script's own and not its interpreter's. */
  static String name(ProcessHandle process) {
    return new String(read(process, "comm").getBytes(ISO_8859_1), UTF_8).strip();
  }

  static String realUser(ProcessHandle process) {
    return field(read(process, "status"), "Uid").split("\t", -1)[0];
  }

  static String group(ProcessHandle process) {
    return stat(process, GROUP_FIELD);
  }

  static String session(ProcessHandle process) {
    return stat(process, SESSION_FIELD);
  }

  static String startTime(ProcessHandle process) {
    return stat(process, START_TIME_FIELD);
  }

  /**
   * Returns a field of {@code /proc/PID/stat}, numbered from 1 as in proc(5). Parsing starts after
   * field 2, the process name, which may contain any character.
   */
  private static String stat(ProcessHandle process, int number) {
    String stat = read(process, "stat");
    String[] fields = stat.substring(stat.lastIndexOf(')') + 1).strip().split(" ", -1);
    return fields.length > number - 3 ? fields[number - 3] : "";
  }

  /** Returns the value of the line {@code name: value}. */
  static String field(String text, String name) {
    return text.lines()
        .filter(line -> line.startsWith(name + ":"))
        .map(line -> line.substring(name.length() + 1).strip())
        .findFirst()
        .orElse("");
  }

  static String read(ProcessHandle process, String file) {
    return read(Path.of("/proc", Long.toString(process.pid()), file));
  }

  static String read(Path file) {
    try {
      return Files.readString(file, ISO_8859_1);
    } catch (IOException _) {
      return "";
    }
  }

  static List<Path> list(String directory) {
    try (Stream<Path> entries = Files.list(Path.of(directory))) {
      return entries.toList();
    } catch (IOException _) {
      return List.of();
    }
  }
}
