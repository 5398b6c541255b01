package io.leasehold.raft.internal.remote;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.InetAddress;
import java.net.UnknownHostException;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class AddressTest {

  @ParameterizedTest
  @ValueSource(strings = {"192.0.2.200", "::1", "2001:db8::ff00:42:8329"})
  void reportedIpAddressEqualsTheResultOfALookup(String literal) throws UnknownHostException {
    InetAddress ip = InetAddress.getByName(literal);

    assertThat(new Address("pod", 7).at(ip.getAddress()))
        .isEqualTo(new Address(ip.getHostAddress(), 7));
  }
}
