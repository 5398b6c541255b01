package io.leasehold.raft.simulation;

import io.leasehold.store.member.connections.HandshakeQueue;
import java.util.Optional;

/**
 * The CPU time of a member's client port: one core, on which requests and TLS handshakes take time.
 * The costs are assumptions for a JVM that has just started.
 */
final class PortCpu {
  private static final long REQUEST_NANOS = 1_000_000;
  private static final int SLICES_PER_HANDSHAKE = 30;

  final SharedCore core;

  private final World world;
  private final Model model;
  private final HandshakeQueue<Handshake> waiting;
  private long freeNanos;
  private boolean computing;

  enum Model {
    UNLIMITED,
    /** Handshakes run on the event loop, and no standby can connect. */
    SHARED_LOOP,
    /**
     * Handshakes wait in the real {@code HandshakeQueue}, and their thread shares the core with the
     * event loop.
     */
    BOUNDED,
    /** Plaintext on a {@link SharedCore}. */
    QUARTER_CORE
  }

  record Handshake(Runnable onDone, Runnable onRejected) {}

  PortCpu(World world, Model model) {
    this.world = world;
    this.model = model;
    this.core = new SharedCore(world);
    this.waiting = new HandshakeQueue<>(1, world);
  }

  /** Runs a request after the earlier ones. */
  void serve(Runnable request) {
    if (model == Model.UNLIMITED) {
      request.run();
    } else if (model == Model.QUARTER_CORE) {
      core.serve(request);
    } else {
      spend(REQUEST_NANOS, request);
    }
  }

  void begin(Handshake handshake) {
    switch (model) {
      case UNLIMITED -> handshake.onDone().run();
      case SHARED_LOOP -> spend(SLICES_PER_HANDSHAKE * REQUEST_NANOS, handshake.onDone());
      case QUARTER_CORE -> core.accept(handshake.onDone());
      case BOUNDED -> {
        waiting.offer(handshake, null, true).ifPresent(rejected -> rejected.onRejected().run());
        if (!computing) {
          computeNext();
        }
      }
    }
  }

  void cancel(Handshake handshake) {
    waiting.remove(handshake);
  }

  private void computeNext() {
    waiting.expired().forEach(rejected -> rejected.onRejected().run());
    Optional<Handshake> next = waiting.poll();
    computing = next.isPresent();
    next.ifPresent(handshake -> compute(handshake, SLICES_PER_HANDSHAKE));
  }

  private void compute(Handshake handshake, int slicesLeft) {
    if (slicesLeft > 0) {
      spend(REQUEST_NANOS, () -> compute(handshake, slicesLeft - 1));
    } else {
      handshake.onDone().run();
      computeNext();
    }
  }

  private void spend(long nanos, Runnable then) {
    freeNanos = Math.max(freeNanos, world.nanos()) + nanos;
    world.after(freeNanos - world.nanos(), then);
  }
}
