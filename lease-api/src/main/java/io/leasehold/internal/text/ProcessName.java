package io.leasehold.internal.text;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.Map;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/** Generates a name that tells an operator where a process runs. */
public final class ProcessName {
  private static final int HOST_LENGTH_MAX = 64;

  private ProcessName() {}

  /**
   * Returns {@code HOST-PID-RANDOM}, in at most 100 letters, digits, dots, underscores and hyphens.
   * The random part separates containers that share a host name and a process id. Does not use the
   * name service, which can block.
   */
  public static String generate(RandomGenerator random) {
    return of(kernelHostName(), System.getenv(), ProcessHandle.current().pid(), random);
  }

  static String of(
      String kernelHostName, Map<String, String> environment, long pid, RandomGenerator random) {
    String host =
        Stream.of(
                environment.getOrDefault("HOSTNAME", ""),
                kernelHostName,
                environment.getOrDefault("COMPUTERNAME", ""))
            .map(String::strip)
            .filter(name -> name.matches("[A-Za-z0-9._-]+"))
            .map(name -> name.substring(0, Math.min(name.length(), HOST_LENGTH_MAX)))
            .findFirst()
            .orElse("process");
    return host + "-" + pid + "-" + HexFormat.of().toHexDigits(random.nextLong(), 12);
  }

  /** Reads the host name from Linux, since shells and systemd do not export {@code HOSTNAME}. */
  private static String kernelHostName() {
    try {
      return Files.readString(Path.of("/proc/sys/kernel/hostname"));
    } catch (IOException _) {
      return "";
    }
  }
}
