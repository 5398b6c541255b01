package io.leasehold.harness.shards;

import io.leasehold.LeaseInspector;
import io.leasehold.LeaseStatus;
import io.leasehold.internal.concurrent.Strand;
import io.leasehold.time.Timer;
import java.util.HashSet;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Polls all regions for their shards, and looks up the lease of each region that does not respond.
 * Only a free lease proves that a region has stopped. Confined to the coordinator's strand.
 */
final class RegionPoller {

  private final ShardSettings settings;
  private final Peers peers;
  private final LeaseInspector inspector;
  private final Timer timer;
  private final Strand strand;

  private final Set<String> unknown;
  private final Set<String> inFlight = new HashSet<>();
  private boolean stopped;
  private Timer.Cancellable nextRound = () -> {};

  /** Receives the results of polling, on the strand. */
  interface Listener {

    /** Called when a region has responded. */
    void reported(RegionReport report);

    /**
     * Called when a region has not responded, with its lease's token; empty if the lease is free.
     */
    void unresponsive(String node, OptionalLong incarnation);

    /** Called once, when the shards of every region are known. */
    void complete();

    /** Called when a region has seen a newer coordinator. */
    void superseded();
  }

  RegionPoller(
      ShardSettings settings, Peers peers, LeaseInspector inspector, Timer timer, Strand strand) {
    this.settings = settings;
    this.peers = peers;
    this.inspector = inspector;
    this.timer = timer;
    this.strand = strand;
    this.unknown = new HashSet<>(settings.nodes());
  }

  /** Starts a round of polling and schedules the next one. */
  void begin(long token, Listener listener) {
    if (stopped) {
      return;
    }
    nextRound =
        timer.schedule(settings.interval(), () -> strand.execute(() -> begin(token, listener)));
    for (String node : settings.nodes()) {
      if (inFlight.add(node)) {
        peers
            .takeOver(node, token)
            .whenComplete(
                (report, failure) -> strand.execute(() -> onReport(node, report, listener)));
      }
    }
  }

  void end() {
    stopped = true;
    nextRound.cancel();
  }

  private void onReport(String node, @Nullable RegionReport report, Listener listener) {
    if (stopped) {
      return;
    }
    if (report == null || report.verdict() == Verdict.GONE) {
      inspector
          .find(settings.regionLease(node).name())
          .thenApply(RegionPoller::incarnation)
          .whenComplete((incarnation, failure) ->
              strand.execute(() -> onLeaseLookup(node, incarnation, listener)));
    } else if (report.verdict() == Verdict.STALE) {
      listener.superseded();
    } else {
      inFlight.remove(node);
      listener.reported(report);
      known(node, listener);
    }
  }

  private static OptionalLong incarnation(Optional<LeaseStatus> lease) {
    return lease.stream().mapToLong(LeaseStatus::fencingToken).findFirst();
  }

  private void onLeaseLookup(String node, @Nullable OptionalLong incarnation, Listener listener) {
    inFlight.remove(node);
    if (stopped || incarnation == null) {
      return;
    }
    listener.unresponsive(node, incarnation);
    if (incarnation.isEmpty()) {
      known(node, listener);
    }
  }

  private void known(String node, Listener listener) {
    if (unknown.remove(node) && unknown.isEmpty()) {
      listener.complete();
    }
  }
}
