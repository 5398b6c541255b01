package io.leasehold.raft.internal.network;

import io.leasehold.internal.concurrent.Threads;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.ratis.thirdparty.io.netty.channel.EventLoopGroup;
import org.apache.ratis.thirdparty.io.netty.channel.nio.NioEventLoopGroup;

/**
 * Spreads a JVM's remote clients over event loops. A loop also runs its clients' strands, so a
 * renewal waits for the events and reads of all of them. The first few clients use gRPC's own
 * loops, and so need no further thread. Thread-safe.
 */
public final class ClientLoops {

  public static final ClientLoops OF_REMOTE_CLIENTS = new ClientLoops();

  static final int CLIENTS_PER_LOOP = 8;
  static final int LOOPS_MAX = 16;

  private final List<Loop> loops = new ArrayList<>(List.of(new Loop(Optional.empty())));

  private static final class Loop {
    final Optional<EventLoopGroup> group;
    int clients;

    Loop(Optional<EventLoopGroup> group) {
      this.group = group;
    }
  }

  ClientLoops() {}

  /** Adds a client. */
  synchronized Share open() {
    Loop loop = Collections.min(loops, Comparator.comparingInt(each -> each.clients));
    if (loop.clients >= CLIENTS_PER_LOOP && loops.size() < LOOPS_MAX) {
      loop = new Loop(Optional.of(new NioEventLoopGroup(1, Threads.daemons("lease-remote-io"))));
      loops.add(loop);
    }
    loop.clients++;
    return new Share(loop);
  }

  private synchronized void release(Loop loop) {
    if (--loop.clients == 0 && loop.group.isPresent()) {
      loops.remove(loop);
      // The quiet period lets the last client's connections close.
      var _ = loop.group.get().shutdownGracefully(1, 5, TimeUnit.SECONDS);
    }
  }

  /** One client's loop. */
  final class Share implements AutoCloseable {
    private final Loop loop;
    private final AtomicBoolean closed = new AtomicBoolean();

    private Share(Loop loop) {
      this.loop = loop;
    }

    /** Empty for gRPC's own loops. */
    Optional<EventLoopGroup> group() {
      return loop.group;
    }

    @Override
    public void close() {
      if (closed.compareAndSet(false, true)) {
        release(loop);
      }
    }
  }
}
