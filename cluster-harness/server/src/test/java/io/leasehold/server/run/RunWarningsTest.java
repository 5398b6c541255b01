package io.leasehold.server.run;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.OS;

/** Each system gets the warnings that apply to it, and no others. */
final class RunWarningsTest {

  @Test
  void onlySystemsWithoutProcWarnOfBackgroundJobs() {
    boolean hasProc = !OS.WINDOWS.isCurrentOs() && Files.exists(Path.of("/proc/self/environ"));

    assertThat(ProcessTree.orphanWarning().isEmpty()).isEqualTo(hasProc);
  }

  @Test
  void onlyWindowsHasNoWatchdog() {
    List<String> warnings = new ArrayList<>();

    new Watchdog(UUID.randomUUID().toString(), () -> Duration.ofHours(1), warnings::add).close();

    assertThat(warnings)
        .hasSize(OS.WINDOWS.isCurrentOs() ? 1 : 0)
        .allMatch(warning -> warning.startsWith("no watchdog (this system has no /bin/sh)"));
  }
}
