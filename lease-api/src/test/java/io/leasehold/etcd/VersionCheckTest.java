package io.leasehold.etcd;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class VersionCheckTest {

  @ParameterizedTest
  @ValueSource(
      strings = {
        "3.4.31",
        "3.4.100",
        "3.5.13",
        "3.5.21-k3s1",
        "3.6.0",
        "3.10.0",
        "4.0.0",
        "",
        "unknown"
      })
  void fixedOrUnreadableVersionPasses(String version) {
    assertThat(VersionCheck.isTooOld(version)).isFalse();
  }

  @ParameterizedTest
  @ValueSource(strings = {"2.4.40", "3.3.27", "3.4.4", "3.4.30", "3.5.0", "3.5.12"})
  void versionWithoutTheFixIsTooOld(String version) {
    assertThat(VersionCheck.isTooOld(version)).isTrue();
  }
}
