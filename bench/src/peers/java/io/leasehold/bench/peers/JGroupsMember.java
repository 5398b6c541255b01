package io.leasehold.bench.peers;

import java.io.InputStream;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.jgroups.JChannel;
import org.jgroups.protocols.TCP;
import org.jgroups.protocols.TCPPING;
import org.jgroups.protocols.raft.FileBasedLog;
import org.jgroups.protocols.raft.RAFT;
import org.jgroups.raft.RaftHandle;

/** One member of a group that replicates a {@link LockTable}, with its log synced to disk. */
public record JGroupsMember(JChannel channel, RaftHandle replica) implements AutoCloseable {

  private static final String STACK = "/jgroups-raft.xml";
  private static final String HOST = "127.0.0.1";

  /**
   * Starts a member with further settings for its transport; it has joined when this returns, but
   * there need not be a leader.
   *
   * @param number which member, and which of the ports
   */
  public static JGroupsMember start(
      int number, Path folder, List<Integer> ports, Consumer<TCP> transport) {
    try (InputStream stack = JGroupsMember.class.getResourceAsStream(STACK)) {
      JChannel channel = new JChannel(stack).name(name(number));
      TCP tcp = channel.getProtocolStack().findProtocol(TCP.class);
      tcp.setBindPort(ports.get(number));
      transport.accept(tcp);
      TCPPING discovery = channel.getProtocolStack().findProtocol(TCPPING.class);
      discovery.setInitialHosts(
          ports.stream().map(port -> new InetSocketAddress(HOST, port)).toList());
      RAFT raft = channel.getProtocolStack().findProtocol(RAFT.class);
      raft.members(IntStream.range(0, ports.size()).mapToObj(JGroupsMember::name).toList())
          .raftId(name(number))
          .logClass(FileBasedLog.class.getName())
          .logDir(folder.toString())
          .logUseFsync(true);
      RaftHandle replica = new RaftHandle(channel, new LockTable());
      channel.connect("leases");
      return new JGroupsMember(channel, replica);
    } catch (Exception e) {
      throw new IllegalStateException("cannot start member " + number + " of jgroups-raft", e);
    }
  }

  private static String name(int number) {
    return "n" + (number + 1);
  }

  @Override
  public void close() {
    channel.close();
  }
}
