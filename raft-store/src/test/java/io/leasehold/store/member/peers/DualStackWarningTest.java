package io.leasehold.store.member.peers;

import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.store.Member;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.ratis.thirdparty.com.google.common.net.InetAddresses;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@NullMarked
final class DualStackWarningTest {

  private static Optional<String> warning(String addresses) {
    return DualStackWarning.of(
        Member.parseAll("n2=unknown:7101,n3=host3:7101"),
        host -> {
          if (host.equals("unknown")) {
            throw new UnknownHostException(host);
          }
          return Stream.of(addresses.split(" ", -1))
              .map(InetAddresses::forString)
              .toArray(InetAddress[]::new);
        });
  }

  @Test
  void namesTheAddressThatIsTriedFirstAndTheOptionThatPrefersTheOther() {
    assertThat(warning("192.0.2.3 2001:db8::3").orElseThrow())
        .containsSubsequence(
            "n3 at host3:7101", "192.0.2.3", "2001:db8:", "drops IPv4", "IPv6Addresses=true");
    assertThat(warning("2001:db8::3 192.0.2.3").orElseThrow())
        .containsSubsequence("2001:db8:", "192.0.2.3", "drops IPv6", "IPv6Addresses=false");
  }

  @ParameterizedTest
  @ValueSource(strings = {"192.0.2.3", "192.0.2.3 192.0.2.4", "2001:db8::3", "127.0.0.1 ::1"})
  void oneKindOfAddressOrLoopbackGetsNoWarning(String addresses) {
    assertThat(warning(addresses)).isEmpty();
  }
}
