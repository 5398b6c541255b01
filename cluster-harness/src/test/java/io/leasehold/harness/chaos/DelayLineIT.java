package io.leasehold.harness.chaos;

import static io.leasehold.harness.TestPrograms.testClass;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.leasehold.harness.process.ChildProcess;
import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.SocketTimeoutException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Sends numbered datagrams to an echo in another network namespace. */
@Timeout(60)
final class DelayLineIT {

  private static final int PACKETS = 100;
  private static final int PORT = 7_000;

  @TempDir private Path directory;

  private record Echo(int number, long millis) {}

  @Test
  void linkDelaysPacketsInOrderAndItsSeedChoosesTheLostOnes() throws IOException {
    List<Echo> echoes = exchange(7);

    assertThat(echoes).allSatisfy(echo -> assertThat(echo.millis()).isGreaterThanOrEqualTo(60));
    assertThat(numbers(echoes))
        .isSorted()
        .hasSizeBetween(70, 90)
        .isEqualTo(numbers(exchange(7)))
        .isNotEqualTo(numbers(exchange(8)));
  }

  private static List<Integer> numbers(List<Echo> echoes) {
    return echoes.stream().map(Echo::number).toList();
  }

  private List<Echo> exchange(long seed) throws IOException {
    assumeTrue(Shims.compile(directory).isAvailable(), "needs a C compiler");
    try (Namespaces namespaces = PodsIT.namespacesOrSkip("a", "b");
        DelayLine line = DelayLine.compile(directory, seed)) {
      line.startIn(namespaces.name(Namespaces.HUB), Namespaces.HUB);
      for (String node : namespaces.nodes()) {
        DelayLine.route(namespaces.name(node), "10.77.0.0/16", Namespaces.HUB_ADDRESS);
      }
      line.set(
          namespaces.address("a"),
          namespaces.address("b"),
          new DelayLine.Link(Duration.ofMillis(100), Duration.ofMillis(40), 0.1));
      try (ChildProcess echo = start(namespaces.prefix("b"), "echo")) {
        assertThat(echo.lines().findFirst()).hasValue("ready");
        return start(namespaces.prefix("a"), namespaces.address("b"))
            .lines()
            .map(text -> text.split(" ", -1))
            .map(words -> new Echo(Integer.parseInt(words[0]), Long.parseLong(words[1])))
            .toList();
      }
    }
  }

  private static ChildProcess start(List<String> prefix, String argument) {
    return testClass(Peer.class, argument).under(prefix).start(argument, Duration.ofMinutes(1));
  }

  /** The echo, or the sender, which prints each returned number and its round trip. */
  static final class Peer {

    private Peer() {}

    public static void main(String[] args) throws IOException {
      DatagramPacket packet = new DatagramPacket(new byte[12], 12);
      try (DatagramSocket socket = new DatagramSocket(PORT)) {
        if (args[0].equals("echo")) {
          System.out.println("ready");
          while (true) {
            socket.receive(packet);
            socket.send(packet);
          }
        }
        socket.connect(InetAddress.getByName(args[0]), PORT);
        socket.setSoTimeout(50);
        for (int number = 0; number < PACKETS; number++) {
          send(socket, number);
        }
        // An end marker is repeated until one returns. It cannot overtake the numbers.
        for (int markers = 0; markers < 400; ) {
          try {
            socket.receive(packet);
            ByteBuffer data = ByteBuffer.wrap(packet.getData());
            int number = data.getInt();
            if (number == PACKETS) {
              return;
            }
            System.out.println(number + " " + (System.nanoTime() - data.getLong()) / 1_000_000);
          } catch (SocketTimeoutException _) {
            send(socket, PACKETS);
            markers++;
          }
        }
      }
    }

    private static void send(DatagramSocket socket, int number) throws IOException {
      byte[] data = ByteBuffer.allocate(12).putInt(number).putLong(System.nanoTime()).array();
      socket.send(new DatagramPacket(data, data.length));
    }
  }
}
