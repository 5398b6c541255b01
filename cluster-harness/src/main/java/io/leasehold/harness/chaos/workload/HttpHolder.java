package io.leasehold.harness.chaos.workload;

import io.leasehold.LeaseLost.Reason;
import io.leasehold.harness.check.history.Handle;
import io.leasehold.harness.check.history.HistoryEvent.Invoke;
import io.leasehold.harness.check.history.HistoryEvent.Lost;
import io.leasehold.harness.check.history.HistoryEvent.Return;
import io.leasehold.harness.check.history.HistoryEvent.Sample;
import io.leasehold.harness.check.history.HttpOwners;
import io.leasehold.time.Timer;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import tools.jackson.databind.JsonNode;

/**
 * Repeatedly acquires and renews one lease over HTTP, and then releases it or lets it expire. It
 * trusts every {@code validMillis} in full, so the checker detects one that is too long. {@link
 * HttpOwners} describes what it records. Confined to the workload's timer.
 */
final class HttpHolder {

  private static final Duration RESPONSE_LIMIT = Duration.ofSeconds(5);
  private static final Duration RETRY_PAUSE = Duration.ofMillis(300);
  private static final Duration TICK = Duration.ofMillis(20);
  private static final int RENEWALS_PER_TTL = 8;

  /**
   * The number of owner names in rotation. Each acquire is a separate holder, so an unreleased hold
   * can block the next acquire, which the checker accepts only if their owners differ. Reusing the
   * names keeps the checker's search small.
   */
  private static final int OWNERS = 4;

  /** The collaborators that the holders of one process share. */
  record Context(
      String node,
      int run,
      Duration ttl,
      LeaseEndpoint endpoint,
      Recorder recorder,
      Timer timer,
      Mix mix,
      Throttle throttle,
      GuardedCounter counter) {}

  private final String lease;
  private final Context context;
  private final Recorder recorder;
  private final Duration ttl;
  private int owner;
  private int repeatedAcquires;
  private boolean stopped;

  /** The send time of the acquire that began the last complete acquire-renew-release cycle. */
  private volatile long lastCycleStart = Long.MIN_VALUE;

  HttpHolder(String lease, Context context) {
    this.lease = lease;
    this.context = context;
    this.recorder = context.recorder();
    this.ttl = context.ttl();
  }

  void start() {
    context.throttle().schedule(context.timer(), context.mix().think(), this::acquire);
  }

  void stop() {
    stopped = true;
  }

  /** Returns whether it has acquired, renewed and released since the instant. Thread-safe. */
  boolean hasCycledSince(long instant) {
    return lastCycleStart >= instant;
  }

  private void retryAsNextOwner() {
    owner = (owner + 1) % OWNERS;
    later(RETRY_PAUSE, this::acquire);
  }

  private void acquire() {
    if (stopped) {
      return;
    }
    if (context.mix().oneOf(3) == 0) {
      acquireWithRequestId();
      return;
    }
    String name = HttpOwners.name(context.node(), owner);
    Handle handle = new Handle(context.node(), context.run(), name, lease);
    Duration wait = context.mix().waitOverHttp(ttl);
    long call = recorder.nextCall();
    long sent = recorder.now();
    recorder.write(Invoke.acquire(sent, call, handle, ttl.toNanos(), wait.toNanos()));
    Map<String, String> body =
        Map.of("owner", name, "ttl", millis(ttl), "wait", millis(wait), "renewal", "caller");
    post(
        "acquire",
        body,
        wait,
        response -> {
          if (response.required("acquired").asBoolean()) {
            Hold hold = new Hold(handle, sent, response, _ -> {});
            recorder.write(Return.granted(recorder.now(), call, hold.token));
            hold.tick();
          } else {
            recorder.write(Return.answered(recorder.now(), call, false));
            start();
          }
        },
        failure -> failed(call, failure));
  }

  /** Uses other owners, because a late duplicate may block the owner's next acquire. */
  private void acquireWithRequestId() {
    String name = HttpOwners.name(context.node(), OWNERS + repeatedAcquires++ % OWNERS);
    Handle handle = new Handle(context.node(), context.run(), name, lease);
    RepeatedAcquire acquire =
        new RepeatedAcquire(
            handle,
            ttl,
            recorder,
            context.mix(),
            (body, wait, onResponse, onFailure) ->
                post("acquire", body, wait, onResponse, onFailure));
    LongConsumer afterRelease =
        token -> {
          if (context.mix().oneOf(3) == 0 && !stopped) {
            acquire.duplicate(Duration.ZERO, token);
          }
        };
    acquire.start((sent, grant) -> {
      if (grant == null) {
        later(RETRY_PAUSE, this::start);
      } else {
        new Hold(handle, sent, grant, afterRelease).tick();
      }
    });
  }

  private static String millis(Duration duration) {
    return duration.toMillis() + "ms";
  }

  private void failed(long call, Throwable failure) {
    recorder.write(recorder.failed(call, failure));
    retryAsNextOwner();
  }

  private void post(
      String action,
      Map<String, String> body,
      Duration wait,
      Consumer<JsonNode> onResponse,
      Consumer<Throwable> onFailure) {
    var _ =
        context
            .endpoint()
            .post(lease, action, body, wait.plus(RESPONSE_LIMIT))
            .whenComplete((response, failure) ->
                later(
                    Duration.ZERO,
                    failure == null
                        ? () -> onResponse.accept(response)
                        : () -> onFailure.accept(failure)));
  }

  private void later(Duration delay, Runnable action) {
    var _ = context.timer().schedule(delay, action);
  }

  private static long deadlineOf(long sent, JsonNode response) {
    return sent + TimeUnit.MILLISECONDS.toNanos(response.required("validMillis").asLong());
  }

  /** One grant, until its release or loss. */
  private final class Hold {
    private final Handle handle;
    private final long token;
    private final LongConsumer afterRelease;
    private final Map<String, String> id;
    private final long requestedAt;
    private final long receivedAt = recorder.now();
    private final boolean abandons = context.mix().abandons();
    private final long workEnd;
    private long deadline;
    private long renewalDue = receivedAt;
    private boolean renewed;
    private boolean ended;

    Hold(Handle handle, long sent, JsonNode grant, LongConsumer afterRelease) {
      this.afterRelease = afterRelease;
      this.handle = handle;
      this.token = grant.required("fencingToken").asLong();
      this.id = Map.of("holdId", grant.required("holdId").asString());
      this.requestedAt = sent;
      this.deadline = deadlineOf(sent, grant);
      boolean neverRenews = abandons && context.mix().oneOf(2) == 0;
      this.workEnd = receivedAt + (neverRenews ? 0 : context.mix().task(ttl).toNanos());
    }

    void tick() {
      long now = recorder.now();
      if (!checkHeld(now)) {
        return;
      }
      if (now < deadline) {
        recorder.write(Sample.of(handle, token, true, now, now));
        if (stopped || (now >= workEnd && !abandons)) {
          release(now);
          return;
        }
      }
      if (now >= renewalDue && !isAbandoned(now)) {
        renew();
      }
      later(TICK, this::tick);
    }

    private boolean isAbandoned(long now) {
      return abandons && now >= workEnd;
    }

    /**
     * Records a loss if the deadline has passed, and returns whether the hold continues. Allows at
     * least 3/4 of a TTL from the grant's arrival for a first renewal, because after a long wait
     * the grant arrives past its deadline.
     */
    private boolean checkHeld(long now) {
      if (!ended && now >= Math.max(deadline, receivedAt + ttl.toNanos() * 3 / 4)) {
        lose(isAbandoned(now) ? Reason.EXPIRED : Reason.UNREACHABLE);
      }
      return !ended;
    }

    /** Does not wait for earlier renewals, whose members may be unresponsive. */
    private void renew() {
      long sent = recorder.now();
      renewalDue = sent + ttl.toNanos() / RENEWALS_PER_TTL;
      post(
          "renew",
          id,
          Duration.ZERO,
          response -> onRenewal(sent, response),
          _ -> renewalDue = sent);
    }

    private void onRenewal(long sent, JsonNode response) {
      long now = recorder.now();
      if (response.required("alive").asBoolean()) {
        long call = recorder.nextCall();
        recorder.write(Invoke.acquire(sent, call, handle, ttl.toNanos(), 0));
        recorder.write(Return.granted(now, call, response.required("fencingToken").asLong()));
        if (checkHeld(now)) {
          renewed = true;
          deadline = Math.max(deadline, deadlineOf(sent, response));
          context.counter().write(handle, token, recorder);
        }
      } else if (checkHeld(now)) {
        lose(Reason.SESSION_LOST);
        probeEndedHold();
      }
    }

    private void lose(Reason reason) {
      ended = true;
      recorder.write(Lost.of(handle, recorder.now(), token, reason));
      retryAsNextOwner();
    }

    private void release(long now) {
      ended = true;
      long call = recorder.nextCall();
      recorder.write(Invoke.release(now, call, handle));
      post(
          "release",
          id,
          Duration.ZERO,
          response -> {
            recorder.write(
                Return.answered(recorder.now(), call, response.required("released").asBoolean()));
            if (renewed) {
              lastCycleStart = requestedAt;
            }
            probeEndedHold();
            afterRelease.accept(token);
            start();
          },
          failure -> failed(call, failure));
    }

    /**
     * Renews a hold that has ended, which must fail. A success violates the checker's rule S3: one
     * token belongs to one acquisition.
     */
    private void probeEndedHold() {
      later(TICK, this::renew);
    }
  }
}
