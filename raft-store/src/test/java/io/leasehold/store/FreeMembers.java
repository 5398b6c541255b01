package io.leasehold.store;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;

/**
 * Members on loopback whose ports stay free while their nodes are down: they are handed out in turn
 * to the tests of this JVM, and lie below those that the system gives to whoever asks for any.
 */
public final class FreeMembers {

  private static final String HOST = "127.0.0.1";
  private static final int FIRST_PORT = 12_000;
  private static final int PORTS = 20_000;

  /** From anywhere, to be out of the way of another build on this machine. */
  private static final AtomicInteger NEXT =
      new AtomicInteger(ThreadLocalRandom.current().nextInt(PORTS));

  private FreeMembers() {}

  /** Returns n1, n2 and n3. */
  public static List<Member> three() {
    return List.of(named("n1"), named("n2"), named("n3"));
  }

  /** Returns one. */
  public static Member named(String id) {
    int port =
        IntStream.generate(() -> FIRST_PORT + NEXT.getAndIncrement() % PORTS)
            .limit(PORTS)
            .filter(FreeMembers::isFree)
            .findFirst()
            .orElseThrow(() -> new IllegalStateException("no free port for " + id));
    return new Member(id, HOST, port);
  }

  private static boolean isFree(int port) {
    try (ServerSocket probe = new ServerSocket(port, 1, InetAddress.getByName(HOST))) {
      return probe.isBound();
    } catch (IOException taken) {
      return false;
    }
  }
}
