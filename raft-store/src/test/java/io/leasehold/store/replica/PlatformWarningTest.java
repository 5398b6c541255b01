package io.leasehold.store.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.platform.OperatingSystem;
import io.leasehold.store.Member;
import io.leasehold.store.StoreConfig;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

final class PlatformWarningTest {

  private static final StoreConfig CONFIG =
      StoreConfig.of("c", "n1", Member.parseAll("n1=own:1,n2=b:2,n3=c:3"), Path.of("data"));

  @ParameterizedTest
  @CsvSource({"WINDOWS, a power failure can lose acknowledged", "MACOS, sleep is not detected"})
  void clusterBeyondLoopbackGetsTheSystemsLimit(OperatingSystem system, String limit) {
    assertThat(PlatformWarning.of(system, CONFIG, "own"::equals).orElseThrow())
        .contains(limit, "n2 at b:2", "Linux for production");
  }

  @ParameterizedTest
  @EnumSource
  void clusterOnLoopbackGetsNoWarning(OperatingSystem system) {
    assertThat(PlatformWarning.of(system, CONFIG, host -> true)).isEmpty();
  }

  @Test
  void linuxResolvesNoHostForIt() {
    assertThat(
            PlatformWarning.of(
                OperatingSystem.LINUX,
                CONFIG,
                host -> {
                  throw new AssertionError("resolved " + host);
                }))
        .isEmpty();
  }
}
