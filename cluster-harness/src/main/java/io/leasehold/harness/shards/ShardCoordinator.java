package io.leasehold.harness.shards;

import static java.util.Objects.requireNonNull;

import io.leasehold.internal.concurrent.Strand;
import io.leasehold.singleton.SingletonContext;
import java.util.ArrayDeque;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * Allocates shards to regions. Buffers requests until it holds its lease and knows every region's
 * shards, then serves them. Stops permanently when its lease is lost or is being released. Confined
 * to its node's strand.
 */
final class ShardCoordinator {

  /** The limit on pending requests. Further ones are rejected immediately. */
  static final int PENDING_MAX = 1_000;

  private final Peers peers;
  private final RegionPoller poller;
  private final Strand strand;
  private final ShardLog log;

  private final Queue<ShardRequest> buffer = new ArrayDeque<>();
  private final Placements placements = new Placements();
  private final Set<Placement> inFlight = new LinkedHashSet<>();
  private final CompletableFuture<Void> ended = new CompletableFuture<>();
  private State state = State.ACQUIRING;
  private @Nullable SingletonContext context;
  private String stopMessage = "";

  /** The lifecycle of a coordinator, which never returns to an earlier state. */
  enum State {
    /** Waiting for the lease or for the regions' reports. */
    ACQUIRING,
    SERVING,
    STOPPED
  }

  ShardCoordinator(Peers peers, RegionPoller poller, Strand strand, ShardLog log) {
    this.peers = peers;
    this.poller = poller;
    this.strand = strand;
    this.log = log;
  }

  State state() {
    return state;
  }

  /** Returns whether this coordinator has ever held the lease. */
  boolean hasBegun() {
    return context != null;
  }

  // --- lifecycle

  /**
   * Called when the lease is granted. Polls the regions, then starts serving.
   *
   * @return a stage that completes when the coordinator has stopped. An allocation may still be in
   *     flight then; a region rejects it once a newer coordinator has taken over
   */
  CompletionStage<Void> begin(SingletonContext held) {
    context = held;
    log.begun(held.fencingToken());
    poller.begin(held.fencingToken(), new PollListener());
    held.onCancel(() -> strand.execute(() -> stop("its lease was lost or is being released")));
    return ended;
  }

  /**
   * Removes and returns the buffered requests, for forwarding to the coordinator on another node.
   */
  List<ShardRequest> drainBuffered() {
    if (hasBegun()) {
      return List.of();
    }
    List<ShardRequest> buffered = List.copyOf(buffer);
    buffer.clear();
    return buffered;
  }

  /** Rejects all pending and future requests. */
  void stop(String why) {
    if (state == State.STOPPED) {
      return;
    }
    state = State.STOPPED;
    stopMessage = "this coordinator stopped because %s; retry on the new one".formatted(why);
    poller.end();
    buffer.forEach(request -> request.reject(stopMessage));
    buffer.clear();
    inFlight.forEach(placement -> placement.rejectWaiting(stopMessage));
    inFlight.clear();
    if (context != null) {
      log.ended(context.fencingToken());
    }
    ended.complete(null);
  }

  /** Logs that this node is the coordinator, if its lease is still valid. */
  void logRoles() {
    long at = log.now();
    if (context != null && context.checkAlive()) {
      log.coordinates(at, context.fencingToken());
    }
  }

  /** Applies the results of polling the regions. */
  private final class PollListener implements RegionPoller.Listener {

    @Override
    public void reported(RegionReport report) {
      placements.reported(report);
    }

    @Override
    public void unresponsive(String node, OptionalLong incarnation) {
      placements.unresponsive(node);
      placements.retainIncarnation(node, incarnation);
    }

    @Override
    public void complete() {
      state = State.SERVING;
      for (ShardRequest next = buffer.poll(); next != null; next = buffer.poll()) {
        receive(next);
      }
    }

    @Override
    public void superseded() {
      stop("a region has seen a newer coordinator");
    }
  }

  // --- requests

  /** Accepts a request, which is served or rejected either immediately or later. */
  void receive(ShardRequest request) {
    switch (state) {
      case ACQUIRING -> {
        if (buffer.size() < PENDING_MAX) {
          buffer.add(request);
        } else {
          request.reject("this coordinator is still acquiring its lease, and its buffer is full");
        }
      }
      case SERVING -> serve(request, requireNonNull(context));
      case STOPPED -> request.reject(stopMessage);
    }
  }

  private void serve(ShardRequest request, SingletonContext held) {
    long at = log.now();
    if (!held.checkAlive()) {
      stop("its lease may have expired");
      request.reject(stopMessage);
      return;
    }
    Optional<Placement> found =
        placements
            .find(request.shard())
            .or(() -> placements.place(request.shard(), held.fencingToken()));
    if (found.isEmpty()) {
      request.reject("no region is responding; retry");
    } else if (found.get().isConfirmed()) {
      request.grant(found.get().allocation());
    } else if (pending() == PENDING_MAX) {
      request.reject("too many requests are waiting for the regions; retry");
    } else {
      found.get().await(request);
      send(found.get(), at);
    }
  }

  private int pending() {
    return inFlight.stream().mapToInt(Placement::waiting).sum();
  }

  /**
   * Sends the allocation unless it is already in flight. Regions handle duplicates idempotently.
   */
  private void send(Placement placement, long at) {
    if (inFlight.add(placement)) {
      log.decided(at, placement.allocation());
      peers
          .allocate(placement.allocation())
          .whenComplete((verdict, failure) -> strand.execute(() -> onResponse(placement, verdict)));
    }
  }

  private void onResponse(Placement placement, @Nullable Verdict verdict) {
    if (state == State.STOPPED) {
      return;
    }
    if (verdict == Verdict.STALE) {
      stop("a region has seen a newer coordinator");
      return;
    }
    inFlight.remove(placement);
    String node = placement.allocation().region().node();
    if (verdict != Verdict.ACCEPTED) {
      // The allocation may have arrived, so it stays until the region's lease is free.
      placements.unresponsive(node);
      placement.rejectWaiting("the region on " + node + " is not responding; retry");
    } else if (placements.isCurrent(placement)) {
      placement.confirm();
      placement.grantWaiting();
    } else {
      placement.rejectWaiting("the region on " + node + " has died; retry");
    }
  }
}
