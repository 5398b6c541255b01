package io.leasehold.store.member.health;

import io.leasehold.store.config.StoreConfig;
import io.leasehold.store.logging.QueuedLogger;
import io.leasehold.store.member.peers.LeaderView;
import io.leasehold.time.Ticker;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;

/**
 * Transfers leadership when the leader's table is corrupt, because it could not send snapshots to
 * new members. Confined to the node's timer, which calls {@link #tick} several times a second.
 */
public final class CorruptionStepDown {

  private static final QueuedLogger LOG = QueuedLogger.of(CorruptionStepDown.class);

  private static final Duration LIMIT = Duration.ofSeconds(1);

  /** Doubles with each attempt, since this member may be re-elected. */
  private static final Duration FIRST_PAUSE = Duration.ofSeconds(1);

  private static final Duration PAUSE_MAX = Duration.ofMinutes(1);

  private final StoreConfig config;
  private final BooleanSupplier isDamaged;
  private final Server server;
  private final Ticker ticker;
  private Duration pause = FIRST_PAUSE;
  private long nextNanos;

  public CorruptionStepDown(
      StoreConfig config, BooleanSupplier isDamaged, Server server, Ticker ticker) {
    this.config = config;
    this.isDamaged = isDamaged;
    this.server = server;
    this.ticker = ticker;
    this.nextNanos = ticker.nanos();
  }

  /** The local Raft server. */
  public interface Server {

    /** Empty unless this node is the leader. */
    Optional<LeaderView> lead();

    CompletableFuture<Boolean> transfer(String to, Duration limit);

    /** Asks another member to campaign, even during a membership change. */
    void requestCampaign(String other);
  }

  public void tick() {
    long now = ticker.nanos();
    if (!isDamaged.getAsBoolean() || now - nextNanos < 0) {
      return;
    }
    server
        .lead()
        .flatMap(lead -> lead.transferee(config.electionTimeoutMax()))
        .ifPresent(transferee -> {
          nextNanos = now + pause.toNanos();
          Duration doubled = pause.multipliedBy(2);
          pause = doubled.compareTo(PAUSE_MAX) < 0 ? doubled : PAUSE_MAX;
          LOG.warn(
              "node {} transfers leadership to {} because its own table is damaged",
              config.nodeId(),
              transferee);
          // Ratis rejects transfers while it adds a member, and that member may be waiting for
          // this leader's snapshot. So fall back to an election.
          var _ =
              server
                  .transfer(transferee, LIMIT)
                  .thenAccept(done -> {
                    if (!done) {
                      server.requestCampaign(transferee);
                    }
                  });
        });
  }
}
