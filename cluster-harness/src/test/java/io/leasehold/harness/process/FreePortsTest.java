package io.leasehold.harness.process;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.ServerSocket;
import org.junit.jupiter.api.Test;

/** No port is given to two clusters. */
final class FreePortsTest {

  private static final InetAddress LOOPBACK = InetAddress.getLoopbackAddress();

  @Test
  void reservedPortStaysReservedAfterManyOtherPortsAreFound() {
    try (FreePorts.Reservation reservation = new FreePorts.Reservation()) {
      int port = reservation.next();

      assertThat(FreePorts.find(501)).doesNotContain(port);

      assertThat(FreePorts.reserve(port)).isFalse();
    }
  }

  @Test
  void portStaysReservedWhileItsNodeIsDown() throws IOException {
    int port = FreePorts.find(1).getFirst();

    new ServerSocket(port, 1, LOOPBACK).close();

    assertThat(FreePorts.reserve(port)).isFalse();
  }

  @Test
  void portReservedOrBoundElsewhereCannotBeReserved() throws IOException {
    try (DatagramSocket reserved = new DatagramSocket(0, LOOPBACK);
        ServerSocket listening = new ServerSocket(0, 1, LOOPBACK)) {
      assertThat(FreePorts.reserve(reserved.getLocalPort())).isFalse();
      assertThat(FreePorts.reserve(listening.getLocalPort())).isFalse();
    }
  }
}
