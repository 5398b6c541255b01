package io.leasehold.bench.clients;

import io.leasehold.bench.clients.HttpLink.Outcome;
import io.leasehold.bench.clients.HttpLink.Response;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.Future;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * A caller that holds one lease as docs/http.md describes, with the timeouts of its Python worker.
 * Confined to the fleet's event loop.
 */
final class HttpHolder {

  static final Duration TTL = Duration.ofSeconds(10);

  private static final Duration INTERVAL = TTL.dividedBy(3);
  private static final Duration ACQUIRE_TIMEOUT = Duration.ofSeconds(65);
  private static final Duration RENEWAL_TIMEOUT = Duration.ofSeconds(2);
  private static final Duration PAUSE = Duration.ofMillis(100);
  private static final int BACKOFF_MAX_MILLIS = 8_000;
  private static final int REPLACEMENT_MAX_MILLIS = 30_000;

  /** How a holder treats its connections. */
  enum Connections {
    /** One connection, which is closed after any failed request. */
    SINGLE,
    /** Connections to two members, as http.md advises for large fleets. */
    STANDBY
  }

  private final HttpFleet fleet;
  private final String name;
  private final boolean first;
  private final boolean standby;
  private final SplittableRandom random;

  /** One for each member, in the order of preference. */
  private final List<HttpLink> links;

  /** The body of a renewal or release; null without a hold. */
  private @Nullable String hold;

  private boolean working;
  private long deadlineNanos;
  private int failures;
  private boolean replacing;
  private @Nullable Future<?> next;

  HttpHolder(HttpFleet fleet, int number, Connections connections) {
    this.fleet = fleet;
    this.name = "holder-" + number;
    this.first = number < HttpFleets.ESTABLISHED;
    this.standby = connections == Connections.STANDBY;
    this.random = new SplittableRandom(number);
    this.links = fleet.newLinks();
    Collections.rotate(links, -number);
    if (standby && random.nextBoolean()) {
      Collections.swap(links, 1, 2);
    }
  }

  /** Returns whether the holder considers its lease valid, and reports a passed deadline. */
  boolean check() {
    if (working) {
      long left = deadlineNanos - System.nanoTime();
      fleet.tally().leastValidityNanos = Math.min(fleet.tally().leastValidityNanos, left);
      if (left <= 0) {
        lose();
      }
    }
    return working;
  }

  private void lose() {
    working = false;
    fleet.tally().lost.add(name);
    if (first) {
      fleet.tally().lostByFirst.add(name);
    }
  }

  void acquire() {
    boolean connecting = standby && openLinks() < 2;
    HttpLink link = connecting ? first(each -> !each.isOpen()) : readyLink();
    long sent = System.nanoTime();
    if (link == null) {
      after(PAUSE, this::acquire);
    } else if (connecting) {
      link.send(
          "/status",
          "",
          TTL,
          response ->
              after(link.isOpen() ? Duration.ZERO : backoff(link, response), this::acquire));
    } else {
      link.send(
          "/leases/" + name + "/acquire",
          "{\"owner\":\"a\",\"ttl\":\"10s\",\"wait\":\"60s\",\"renewal\":\"caller\"}",
          ACQUIRE_TIMEOUT,
          response -> acquired(link, sent, response));
    }
  }

  private void acquired(HttpLink link, long sent, Response response) {
    if (!response.body().path("acquired").asBoolean()) {
      after(backoff(link, response), this::acquire);
      return;
    }
    hold = "{\"holdId\":" + response.body().get("holdId") + "}";
    if (System.nanoTime() - sent < INTERVAL.toNanos()) {
      confirm(sent, response);
    } else {
      renew(); // After a wait, renew before starting to work.
    }
  }

  private Duration backoff(HttpLink link, Response response) {
    failed(link);
    int limit = Math.min(BACKOFF_MAX_MILLIS, 1_000 << Math.min(failures, 10));
    return response.retryAfter().plus(standby ? Duration.ofMillis(random.nextInt(limit)) : PAUSE);
  }

  private void renew() {
    String renewal = hold;
    HttpLink link = readyLink();
    if (renewal == null) {
      return;
    }
    if (link == null) {
      after(PAUSE, this::renew);
      return;
    }
    if (standby) {
      after(RENEWAL_TIMEOUT, this::renew); // on the other connection, while this one still waits
    }
    long sent = System.nanoTime();
    link.send(
        "/leases/" + name + "/renew",
        renewal,
        standby ? TTL : RENEWAL_TIMEOUT,
        response -> {
          if (renewal.equals(hold)) {
            renewed(link, renewal, sent, response);
          }
        });
  }

  private void renewed(HttpLink link, String renewal, long sent, Response response) {
    if (response.outcome() != Outcome.OK) {
      failed(link);
      // A holder ignores Retry-After, but waits after a rejected handshake and after each round.
      Duration pause = failures % links.size() == 0 ? PAUSE : Duration.ZERO;
      after(response.outcome() == Outcome.REJECTED ? response.retryAfter() : pause, this::renew);
    } else if (response.body().required("alive").asBoolean()) {
      confirm(sent, response);
    } else {
      if (check()) {
        lose();
      }
      hold = null;
      link.send(
          "/leases/" + name + "/release",
          renewal,
          standby ? TTL : RENEWAL_TIMEOUT,
          _ -> after(Duration.ZERO, this::acquire));
    }
  }

  private void confirm(long sent, Response response) {
    long granted = sent + response.body().required("validMillis").asLong() * 1_000_000;
    boolean wasWorking = check();
    if (wasWorking && granted - deadlineNanos <= 0) {
      return; // A later renewal has overtaken this one.
    }
    deadlineNanos = granted;
    working = granted - System.nanoTime() > 0;
    failures = 0;
    after(INTERVAL.minusNanos(System.nanoTime() - sent), this::renew);
    if (standby && !replacing && openLinks() < 2) {
      replacing = true;
      var _ =
          fleet.schedule(Duration.ofMillis(random.nextInt(REPLACEMENT_MAX_MILLIS)), this::replace);
    }
  }

  private void replace() {
    HttpLink link = first(each -> !each.isOpen());
    replacing = false;
    if (link != null && openLinks() < 2) {
      moveToEnd(link);
      link.send("/status", "", TTL, _ -> {});
    }
  }

  /** Returns an idle connection, or a new one if none is open. */
  private @Nullable HttpLink readyLink() {
    return openLinks() == 0 ? links.getFirst() : first(each -> each.isOpen() && !each.isBusy());
  }

  private @Nullable HttpLink first(Predicate<HttpLink> which) {
    return links.stream().filter(which).findFirst().orElse(null);
  }

  private long openLinks() {
    return links.stream().filter(HttpLink::isOpen).count();
  }

  private void failed(HttpLink link) {
    failures++;
    moveToEnd(link);
    if (!standby) {
      link.close();
    }
  }

  private void moveToEnd(HttpLink link) {
    links.remove(link);
    links.add(link);
  }

  /** Schedules the holder's next step, in place of any other. */
  private void after(Duration delay, Runnable step) {
    if (next != null) {
      next.cancel(false);
    }
    next = fleet.schedule(delay, step);
  }
}
