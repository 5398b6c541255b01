package io.leasehold.store.ratis;

import io.leasehold.store.StoreConfig;
import io.leasehold.store.members.LeaderView;
import io.leasehold.time.Ticker;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Has a leader give way whose table is damaged. It could go on, but a newcomer gets the table from
 * the leader, and nobody would be let in.
 *
 * <p>Confined to the node's timer, which calls {@link #tick} several times a second.
 */
final class CorruptionStepDown {

  private static final Logger LOG = LoggerFactory.getLogger(CorruptionStepDown.class);

  private static final Duration LIMIT = Duration.ofSeconds(1);

  /** The others may elect this member again; each time it waits twice as long, if they insist. */
  private static final Duration FIRST_PAUSE = Duration.ofSeconds(1);

  private static final Duration PAUSE_MAX = Duration.ofMinutes(1);

  private final StoreConfig config;
  private final BooleanSupplier isDamaged;
  private final Server server;
  private final Ticker ticker;
  private Duration pause = FIRST_PAUSE;
  private long nextNanos;

  CorruptionStepDown(StoreConfig config, BooleanSupplier isDamaged, Server server, Ticker ticker) {
    this.config = config;
    this.isDamaged = isDamaged;
    this.server = server;
    this.ticker = ticker;
    this.nextNanos = ticker.nanos();
  }

  /** What it needs of this member's server. */
  interface Server {

    /** Returns what it knows as a leader; empty if it does not lead. */
    Optional<LeaderView> lead();

    /** Asks another member to lead instead. */
    CompletableFuture<Boolean> transfer(String to, Duration limit);

    /** Has another member stand for election, whatever else is under way. */
    void requestCampaign(String other);
  }

  void tick() {
    long now = ticker.nanos();
    if (!isDamaged.getAsBoolean() || now - nextNanos < 0) {
      return;
    }
    server
        .lead()
        .flatMap(lead -> lead.transferee(config.electionTimeoutMax()))
        .ifPresent(
            transferee -> {
              nextNanos = now + pause.toNanos();
              Duration doubled = pause.multipliedBy(2);
              pause = doubled.compareTo(PAUSE_MAX) < 0 ? doubled : PAUSE_MAX;
              LOG.warn(
                  "node {} transfers leadership to {} because its own table is damaged",
                  config.nodeId(),
                  transferee);
              // Ratis transfers nothing while somebody is being added, who may be waiting for this.
              var unused =
                  server
                      .transfer(transferee, LIMIT)
                      .thenAccept(
                          done -> {
                            if (!done) {
                              server.requestCampaign(transferee);
                            }
                          });
            });
  }
}
