package io.leasehold.internal.claims;

import io.leasehold.LeaseSettings;
import io.leasehold.time.Timer;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Retries the release of a claim until the store confirms it or the TTL elapses, by which time the
 * lease has expired. Guarded by the client's lock.
 */
final class BackgroundRelease {

  private static final int TRIES_PER_TTL = 10;
  private static final Duration PAUSE_MAX = Duration.ofSeconds(5);

  private final LeaseClient client;
  private final Claim claim;
  private final Duration pause;
  private final Consumer<Optional<String>> ended;
  private final Timer.Cancellable limit;
  private String lastFailure = "the store did not confirm the release within the TTL";
  private boolean over;

  private BackgroundRelease(
      LeaseClient client, LeaseSettings settings, Claim claim, Consumer<Optional<String>> ended) {
    this.client = client;
    this.claim = claim;
    this.pause =
        Duration.ofNanos(Math.min(settings.ttl().toNanos() / TRIES_PER_TTL, PAUSE_MAX.toNanos()));
    this.ended = ended;
    this.limit = client.schedule(settings.ttl(), () -> end(Optional.of(lastFailure)));
  }

  /**
   * Starts releasing a claim.
   *
   * @param ended called once: with empty on success, otherwise with the reason that the outcome is
   *     unknown
   */
  static void begin(
      LeaseClient client, LeaseSettings settings, Claim claim, Consumer<Optional<String>> ended) {
    BackgroundRelease begun = new BackgroundRelease(client, settings, claim, ended);
    client.begun(begun);
    begun.send();
  }

  private void send() {
    if (over) {
      return;
    }
    client.ask(
        claim::giveBack,
        _ -> end(Optional.empty()),
        failure -> {
          lastFailure =
              "the release did not succeed within the TTL: " + OutageLog.describe(failure);
          LeaseClient.logDebug("Cannot release a lease, retrying", failure);
          Timer.Cancellable unusedRetry = client.schedule(pause, this::send);
        });
  }

  /** Stops waiting for the store. */
  void abandon() {
    end(Optional.of("the provider was closed before the operation completed"));
  }

  private void end(Optional<String> fault) {
    if (over) {
      return;
    }
    over = true;
    limit.cancel();
    client.ended(this);
    ended.accept(fault);
  }
}
