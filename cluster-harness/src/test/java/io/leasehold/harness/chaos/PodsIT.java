package io.leasehold.harness.chaos;

import static io.leasehold.harness.TestPrograms.testClass;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.abort;

import io.leasehold.harness.process.Program;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class PodsIT {

  private static final AtomicInteger CALLS = new AtomicInteger();

  @Test
  void aReplacedPodsOldAddressIsSilentAndOthersResolveTheNewOneLate(@TempDir Path directory)
      throws Exception {
    Queue<Runnable> lagging = new ArrayDeque<>();
    try (Namespaces namespaces = namespacesOrSkip("a", "b");
        Pods pods = new Pods(namespaces, directory, lagging::add)) {
      assertThat(dial(pods, "a", "b")).isEqualTo("10.77.0.2 ConnectException");

      pods.replace("b");
      assertThat(dial(pods, "b", "b")).isEqualTo("10.77.0.3 ConnectException");
      assertThat(dial(pods, "a", "b")).isEqualTo("10.77.0.2 SocketTimeoutException");

      lagging.remove().run();
      assertThat(dial(pods, "a", "b")).isEqualTo("10.77.0.3 ConnectException");
    }
  }

  /** Creates namespaces, or skips the test on a host that does not allow it. */
  static Namespaces namespacesOrSkip(String... nodes) {
    try {
      // Test classes run in parallel, so each call needs its own names.
      String prefix = "test" + ProcessHandle.current().pid() + "-" + CALLS.incrementAndGet() + "-";
      return Namespaces.create(prefix, List.of(nodes));
    } catch (IOException e) {
      return abort("needs root and iproute2: " + e.getMessage());
    }
  }

  private static String dial(Pods pods, String from, String to) throws IOException {
    Program dial = testClass(Dial.class, Pods.host(to)).under(pods.prefix(from));
    return dial.output().lines().toList().getLast();
  }

  /** Prints a name's address, and how a connection to a closed port there fails. */
  static final class Dial {

    /** Longer than the 3 s after which a failed ARP request reports an unreachable host. */
    private static final int TIMEOUT_MILLIS = 4_000;

    private Dial() {}

    public static void main(String[] arguments) throws IOException {
      InetAddress address = InetAddress.getByName(arguments[0]);
      try (Socket socket = new Socket()) {
        socket.connect(new InetSocketAddress(address, 7_100), TIMEOUT_MILLIS);
      } catch (IOException e) {
        System.out.println(address.getHostAddress() + " " + e.getClass().getSimpleName());
      }
    }
  }
}
