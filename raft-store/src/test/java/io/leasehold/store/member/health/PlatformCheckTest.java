package io.leasehold.store.member.health;

import static io.leasehold.internal.platform.OperatingSystem.WINDOWS;
import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.internal.platform.OperatingSystem;
import io.leasehold.store.Member;
import io.leasehold.store.config.StoreConfig;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

final class PlatformCheckTest {

  private static final StoreConfig CONFIG =
      StoreConfig.of("c", "n1", Member.parseAll("n1=own:1,n2=b:2,n3=c:3"), Path.of("data"));

  @Test
  void windowsIsRejectedWithAPeerBeyondLoopback() {
    assertThat(PlatformCheck.of(WINDOWS, CONFIG, "own"::equals).orElseThrow())
        .contains("power failure", "n2 at b:2", "Linux", "WSL");
  }

  @Test
  void windowsIsAcceptedOnLoopback() {
    assertThat(PlatformCheck.of(WINDOWS, CONFIG, _ -> true)).isEmpty();
  }

  @ParameterizedTest
  @EnumSource(names = "WINDOWS", mode = EnumSource.Mode.EXCLUDE)
  void otherSystemsResolveNoHost(OperatingSystem system) {
    assertThat(
            PlatformCheck.of(
                system,
                CONFIG,
                host -> {
                  throw new AssertionError("resolved " + host);
                }))
        .isEmpty();
  }
}
