package io.leasehold.harness.chaos.relay;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Collection;
import java.util.Deque;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;

/**
 * A TCP proxy for one link, which applies the currently imposed {@link LinkCondition}s.
 * Thread-safe.
 */
public final class Relay implements AutoCloseable {

  private static final int CHUNK = 16 << 10;
  private static final int CONNECT_LIMIT_MILLIS = 3_000;

  /** The bandwidth-delay product of a fast long-distance link. Beyond it, the sender blocks. */
  private static final int BYTES_IN_FLIGHT_MAX = 1 << 20;

  private final ServerSocket listening;
  private final Supplier<InetSocketAddress> targets;
  private final Set<Connection> connections = ConcurrentHashMap.newKeySet();
  private final Lock lock = new ReentrantLock();
  private final Condition changed = lock.newCondition();
  private final Map<String, LinkCondition> imposed = new HashMap<>();
  private LinkCondition condition = LinkCondition.GOOD;

  private Relay(ServerSocket listening, Supplier<InetSocketAddress> targets) {
    this.listening = listening;
    this.targets = targets;
  }

  /** Opens a relay that listens on {@code at} and forwards to {@code target}. */
  public static Relay open(InetSocketAddress at, InetSocketAddress target) throws IOException {
    return open(at, () -> target);
  }

  /** Opens a link that asks for the target of each connection, in the order of their arrival. */
  public static Relay open(InetSocketAddress at, Supplier<InetSocketAddress> targets)
      throws IOException {
    ServerSocket listening = new ServerSocket();
    listening.setReuseAddress(true);
    listening.bind(at);
    Relay relay = new Relay(listening, targets);
    start("relay-" + relay.port(), relay::accept);
    return relay;
  }

  /** The port it listens on. */
  public int port() {
    return listening.getLocalPort();
  }

  /**
   * Imposes a condition, which also affects data in flight.
   *
   * @param key identifies the condition for {@link #lift}
   */
  public void impose(String key, LinkCondition added) {
    change(() -> imposed.put(key, added));
    if (added.refused()) {
      drop();
    }
  }

  /** Lifts a condition. */
  public void lift(String key) {
    change(() -> imposed.remove(key));
  }

  private void change(Runnable change) {
    lock.lock();
    try {
      change.run();
      Collection<LinkCondition> all = imposed.values();
      condition = all.stream().reduce(LinkCondition.GOOD, LinkCondition::and);
      changed.signalAll();
    } finally {
      lock.unlock();
    }
  }

  /** Resets all connections. */
  public void drop() {
    connections.forEach(Connection::reset);
  }

  /** Half-closes all connections: the connecting side reads EOF but can still write. */
  public void halfClose() {
    connections.forEach(Connection::halfClose);
  }

  private void accept() {
    while (!listening.isClosed()) {
      try {
        Socket near = listening.accept();
        InetSocketAddress target = targets.get();
        start("relay-connect", () -> connect(near, target));
      } catch (IOException _) {
        // The relay was closed, or a single accept failed.
      }
    }
  }

  private void connect(Socket near, InetSocketAddress target) {
    Socket far = new Socket();
    Connection connection = new Connection(near, far);
    connections.add(connection);
    try {
      if (now().refused()) {
        connection.reset();
        return;
      }
      far.connect(target, CONNECT_LIMIT_MILLIS);
      near.setTcpNoDelay(true);
      far.setTcpNoDelay(true);
      connection.pass();
    } catch (IOException _) {
      connection.reset();
    }
  }

  private LinkCondition now() {
    lock.lock();
    try {
      return condition;
    } finally {
      lock.unlock();
    }
  }

  @Override
  public void close() {
    try {
      listening.close();
    } catch (IOException _) {
      // The socket accepts no more connections either way.
    }
    drop();
    change(() -> {}); // Wakes waiting threads, so that they see the closed connections.
  }

  private static void start(String name, Runnable task) {
    Thread.ofPlatform().name(name).daemon().start(task);
  }

  private final class Connection {
    private final Socket near;
    private final Socket far;

    Connection(Socket near, Socket far) {
      this.near = near;
      this.far = far;
    }

    void pass() {
      new Direction(this, near, far, true).start();
      new Direction(this, far, near, false).start();
    }

    void halfClose() {
      try {
        near.shutdownOutput();
      } catch (IOException _) {
        // The socket is already closed.
      }
    }

    void reset() {
      connections.remove(this);
      for (Socket socket : new Socket[] {near, far}) {
        try {
          socket.setSoLinger(true, 0);
          socket.close();
        } catch (IOException _) {
          // The socket is already closed.
        }
      }
      change(() -> {});
    }

    boolean isClosed() {
      return near.isClosed() || far.isClosed();
    }
  }

  /** Received bytes with their arrival time. An empty chunk marks EOF. */
  private record Chunk(ByteBuffer bytes, long arrivalNanos) {}

  /** One direction of a connection: a reader thread, a queue and a writer thread. */
  private final class Direction {
    private final Connection connection;
    private final Socket from;
    private final Socket to;
    private final boolean forward;
    private final Deque<Chunk> inFlight = new ArrayDeque<>();
    private long bytesInFlight;
    private long freeNanos = System.nanoTime();

    Direction(Connection connection, Socket from, Socket to, boolean forward) {
      this.connection = connection;
      this.from = from;
      this.to = to;
      this.forward = forward;
    }

    void start() {
      Relay.start("relay-read", this::read);
      Relay.start("relay-write", this::write);
    }

    private void read() {
      byte[] buffer = new byte[CHUNK];
      try {
        int length;
        do {
          length = from.getInputStream().read(buffer);
          put(
              new Chunk(
                  ByteBuffer.wrap(Arrays.copyOf(buffer, Math.max(0, length))), System.nanoTime()));
        } while (length > 0);
      } catch (IOException _) {
        connection.reset();
      }
    }

    private void put(Chunk chunk) {
      lock.lock();
      try {
        while (bytesInFlight > BYTES_IN_FLIGHT_MAX && !connection.isClosed()) {
          changed.awaitUninterruptibly();
        }
        inFlight.add(chunk);
        bytesInFlight += chunk.bytes().remaining();
        changed.signalAll();
      } finally {
        lock.unlock();
      }
    }

    private void write() {
      try {
        Chunk next = take();
        while (next.bytes().remaining() > 0) {
          to.getOutputStream().write(next.bytes().array());
          next = take();
        }
        to.shutdownOutput();
      } catch (IOException _) {
        connection.reset();
      } catch (InterruptedException _) {
        Thread.currentThread().interrupt();
      }
    }

    private Chunk take() throws InterruptedException, IOException {
      lock.lock();
      try {
        while (true) {
          if (connection.isClosed()) {
            throw new IOException("reset");
          }
          Chunk next = inFlight.peek();
          if (next == null || condition.isStalled(forward)) {
            changed.await();
            continue;
          }
          long now = System.nanoTime();
          long due = Math.max(next.arrivalNanos() + condition.delayNanos() - now, freeNanos - now);
          if (due > 0) {
            var _ = changed.awaitNanos(due);
            continue;
          }
          inFlight.remove();
          bytesInFlight -= next.bytes().remaining();
          freeNanos =
              now + TimeUnit.SECONDS.toNanos(next.bytes().remaining()) / condition.bytesPerSecond();
          changed.signalAll();
          return next;
        }
      } finally {
        lock.unlock();
      }
    }
  }
}
