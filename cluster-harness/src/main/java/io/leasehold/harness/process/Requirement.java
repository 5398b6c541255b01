package io.leasehold.harness.process;

import io.leasehold.internal.platform.OperatingSystem;
import java.util.Optional;
import picocli.CommandLine;
import picocli.CommandLine.ParameterException;

/** The systems on which a command, drill or benchmark can run. */
public enum Requirement {
  /** Every system except Windows. */
  POSIX,
  /** Only Linux. */
  LINUX;

  /**
   * Returns the reason why this system does not qualify, with the remedy.
   *
   * @param need the start of the message, such as "this benchmark needs /proc"
   */
  public Optional<String> refusal(String need) {
    OperatingSystem system = OperatingSystem.current();
    if (system == OperatingSystem.WINDOWS) {
      return Optional.of(need + ", which Windows lacks; run it in WSL");
    }
    if (this == LINUX && system != OperatingSystem.LINUX) {
      return Optional.of(
          "%s, which %s lacks; run it on Linux, for example in a virtual machine"
              .formatted(need, System.getProperty("os.name")));
    }
    return Optional.empty();
  }

  /** Reports the {@link #refusal}, if there is one, as a usage error of the command. */
  public void check(CommandLine command, String need) {
    Optional<String> refusal = refusal(need);
    if (refusal.isPresent()) {
      throw new ParameterException(command, refusal.get());
    }
  }
}
