package io.leasehold.harness.neighbours;

import io.leasehold.harness.process.ChildProcess;
import io.leasehold.internal.concurrent.Threads;
import io.leasehold.server.HostPort;
import io.leasehold.server.node.NodeLog;
import io.leasehold.server.wire.Wire;
import io.netty.bootstrap.Bootstrap;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoop;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioSocketChannel;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The faulty application. It starts a round for an {@link Order} on stdin, stops it at the next
 * line, and prints a {@link Report}. It exits at the end of its input.
 */
public final class NeighbourMain {

  /** Members tell hosts apart, and a real neighbour does not share one with the kubelet. */
  private static final String OTHER_HOST = "127.0.0.2";

  /** A round, the ports of its member, and the leader's id and Raft address. */
  record Order(String round, int httpPort, int clientPort, String leader, String address) {}

  /** Has one element for each load of the round. */
  record Report(List<LoadConnections.Counts> loads) {}

  private NeighbourMain() {}

  /**
   * Runs the application.
   *
   * @param args the directory of the secrets, whether to use TLS, and the seed
   */
  public static void main(String[] args) throws IOException {
    NodeLog.errorsOnly();
    Secrets secrets = new Secrets(Path.of(args[0]), Boolean.parseBoolean(args[1]));
    Secrets.Identity neighbour = secrets.identity(Secrets.NEIGHBOUR);
    Secrets.Identity script = secrets.identity(Secrets.SCRIPT);
    EventLoop loop =
        new MultiThreadIoEventLoopGroup(1, Threads.daemons("neighbour"), NioIoHandler.newFactory())
            .next();
    Bootstrap sockets =
        new Bootstrap()
            .group(loop)
            .channel(NioSocketChannel.class)
            .localAddress(localAddress())
            // Closed connections would otherwise use up the local ports.
            .option(ChannelOption.SO_LINGER, 0);
    var shared =
        new LoadConnections.Shared(
            loop, sockets, new Random(Long.parseLong(args[2])), new AtomicLong());
    var in = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
    System.out.println("ready");
    for (String line = in.readLine(); line != null; line = in.readLine()) {
      Order order = Wire.read(line, Order.class);
      List<LoadConnections> swarms =
          Round.parse(order.round()).loads().stream()
              .map(load ->
                  new LoadConnections(
                      shared,
                      order,
                      load,
                      load.call().traits().contains(Call.Trait.ADMIN) ? script : neighbour))
              .toList();
      loop.execute(() -> swarms.forEach(LoadConnections::start));
      if (in.readLine() != null) {
        var counts = loop.submit(() -> swarms.stream().map(LoadConnections::stop).toList());
        System.out.println(
            ChildProcess.RESPONSE + Wire.text(new Report(counts.syncUninterruptibly().getNow())));
      }
    }
  }

  private static InetSocketAddress localAddress() {
    InetSocketAddress other = new InetSocketAddress(OTHER_HOST, 0);
    try (Socket socket = new Socket()) {
      socket.bind(other);
      return other;
    } catch (IOException onlyOneLoopbackAddress) {
      return new InetSocketAddress(HostPort.LOOPBACK, 0);
    }
  }
}
