package io.leasehold.harness.up;

import static java.util.Objects.requireNonNullElse;

import io.leasehold.harness.up.ClusterView.Claim;
import io.leasehold.internal.text.DurationFormat;
import io.leasehold.internal.text.Quoted;
import io.leasehold.server.client.NodeClient;
import io.leasehold.server.http.Exchange;
import io.leasehold.server.http.Refusal;
import io.leasehold.server.http.RequestFields;
import io.leasehold.server.wire.AcquireAnswer;
import io.leasehold.server.wire.LeaseRow;
import io.leasehold.time.Timer;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Handles the requests of the page's buttons. Confined to the event loop. */
final class PageActions {

  /** The delay after which a pending acquire is reported to the page. */
  private static final Duration RESPONSE_TIMEOUT = Duration.ofSeconds(1);

  private static final Duration WAIT_MAX = Duration.ofHours(1);

  private final Playground playground;
  private final Overview overview;
  private final Waits waits;
  private final Load load;
  private final Executor loop;
  private final Executor control;
  private final Timer timer;

  /**
   * @param control runs short blocking tasks sequentially
   */
  PageActions(
      Playground playground,
      Overview overview,
      Waits waits,
      Load load,
      Executor loop,
      Executor control,
      Timer timer) {
    this.playground = playground;
    this.overview = overview;
    this.waits = waits;
    this.load = load;
    this.loop = loop;
    this.control = control;
    this.timer = timer;
  }

  /**
   * The outcome of a valid request.
   *
   * @param clause the message for the page to show, without a full stop
   * @param isRefusal whether the cluster did not do what was requested
   */
  private record Outcome(String clause, boolean isRefusal) {

    static Outcome done(String clause) {
      return new Outcome(clause, false);
    }

    static Outcome refused(String clause) {
      return new Outcome(clause, true);
    }
  }

  private record Response(String message, boolean isRefusal) {}

  /** Applies a {@link NodeAction} to a node. */
  void node(Exchange exchange, String id, String word) {
    RequestFields unusedFields = exchange.fields();
    checkedNode(id);
    NodeAction action =
        NodeAction.of(word)
            .orElseThrow(
                () -> Refusal.invalid(404, "action", "unknown action: " + Quoted.text(word)));
    CompletableFuture<Void> done =
        CompletableFuture.runAsync(() -> playground.act(id, action), control);
    exchange.then(
        done,
        (_, failure) -> {
          overview.refresh();
          if (failure != null) {
            exchange.refuse(refusal(failure));
            return;
          }
          if (action == NodeAction.START) {
            overview.earlierGrants().onStart(id);
          }
          overview.record(word, id + " " + action.done());
          respond(exchange, Outcome.done(id + " " + action.done()));
        });
  }

  void acquire(Exchange exchange) {
    RequestFields fields = exchange.fields("node", "name", "owner", "ttl", "wait");
    String id = running(fields.text("node"));
    Claim claim = new Claim(fields.text("name"), fields.text("owner"), id);
    Duration wait = fields.duration("wait", Duration.ZERO);
    if (wait.compareTo(WAIT_MAX) > 0) {
      throw Refusal.invalid("wait", "wait must be at most 1h: " + DurationFormat.compact(wait));
    }
    if (waits.isFull()) {
      throw Refusal.unavailable(Waits.MAX + " acquires are already waiting");
    }
    Duration ttl = fields.duration("ttl");
    EarlierGrants earlier = overview.earlierGrants();
    AcquireText text = new AcquireText(claim, ttl, wait, earlier.lastToken(), earlier);
    CompletableFuture<AcquireAnswer> answer =
        playground.client(id).acquireUntilShutdown(claim.name(), claim.owner(), ttl, wait);
    waits.add(claim);
    PendingAcquire pending = new PendingAcquire(exchange, text);
    pending.watch();
    var _ = answer.whenCompleteAsync(pending::onEnd, loop);
  }

  /** The first report on an acquire is the response to its request. Later ones are events. */
  private final class PendingAcquire {
    private final Exchange exchange;
    private final AcquireText text;
    private final NodeClient node;
    private boolean hasResponded;
    private boolean hasEnded;

    PendingAcquire(Exchange exchange, AcquireText text) {
      this.exchange = exchange;
      this.text = text;
      this.node = playground.client(text.claim().node());
    }

    /** Reads the lease periodically, until the acquire is queued or has ended. */
    void watch() {
      var _ =
          timer.schedule(
              RESPONSE_TIMEOUT,
              () -> {
                if (!hasEnded) {
                  readLease(node.withTimeout(RESPONSE_TIMEOUT), this::onProgress);
                }
              });
    }

    private void onProgress(LeaseRow stored) {
      if (hasEnded) {
        return;
      }
      if (text.isQueued(stored)) {
        report("waiting", Outcome.done(text.waiting(stored)));
        return;
      }
      if (!hasResponded) {
        report("waiting", Outcome.done(text.unanswered()));
      }
      watch();
    }

    void onEnd(@Nullable AcquireAnswer answer, @Nullable Throwable failure) {
      hasEnded = true;
      waits.remove(text.claim());
      overview.refresh();
      if (answer != null && answer.acquired()) {
        // The event of this grant may arrive after the owner's next acquire.
        overview.earlierGrants().onToken(answer.fencingToken());
        report("acquired", Outcome.done(text.granted(answer)));
      } else if (answer != null) {
        readLease(node, stored -> report("refused", Outcome.refused(text.refused(stored))));
      } else {
        onFailure(failure);
      }
    }

    private void onFailure(@Nullable Throwable failure) {
      boolean isInvalid = CallFailures.isInvalid(failure);
      boolean isUnreachable = CallFailures.isUnreachable(failure);
      if (!hasResponded && (isInvalid || isUnreachable)) {
        exchange.refuse(refusal(failure));
      } else if (isUnreachable) {
        overview.record("unknown", text.unknown(failure));
      } else {
        boolean lacksQuorum = !isInvalid && !playground.reachesQuorum(text.claim().node());
        report("failed", Outcome.refused(text.failed(failure, lacksQuorum)));
      }
    }

    private void report(String kind, Outcome outcome) {
      if (hasResponded) {
        overview.record(kind, outcome.clause());
      } else {
        hasResponded = true;
        respond(exchange, outcome);
      }
    }

    /** A lease that cannot be read counts as free, so that the text names no holder. */
    private void readLease(NodeClient through, Consumer<LeaseRow> reader) {
      String name = text.claim().name();
      var _ =
          through.find(name).exceptionally(_ -> LeaseRow.free(name)).thenAcceptAsync(reader, loop);
    }
  }

  /** Releases the grant that the page showed, and no later one of the same owner. */
  void release(Exchange exchange) {
    RequestFields fields = exchange.fields("node", "name", "owner", "token");
    String id = running(fields.text("node"));
    Claim claim = new Claim(fields.text("name"), fields.text("owner"), id);
    String lease = Quoted.text(claim.name());
    answer(
        exchange,
        Release.of(playground.client(id), claim, token(fields)),
        outcome ->
            switch (outcome) {
              case RELEASED -> Outcome.done(claim.who() + " released " + lease);
              case ALREADY_ENDED -> alreadyEnded(claim.name());
              case LEFT_TO_EXPIRE ->
                  Outcome.refused(
                      ("%s cannot release %s, because the node has restarted since the grant, or"
                              + " the holder renews it itself. The lease will expire once it is not"
                              + " renewed for its TTL")
                          .formatted(id, lease));
            });
  }

  void revoke(Exchange exchange) {
    RequestFields fields = exchange.fields("name", "token");
    String name = fields.text("name");
    long token = token(fields);
    answer(
        exchange,
        serving().revoke(name, token, "revoked on the page", false),
        answer ->
            answer.revoked()
                ? Outcome.done(
                    Quoted.text(name)
                        + " was revoked; it becomes free when its holder releases it or its TTL ends")
                : alreadyEnded(name));
  }

  private static Outcome alreadyEnded(String name) {
    return Outcome.refused(Quoted.text(name) + " is no longer held with that token");
  }

  private static long token(RequestFields fields) {
    String token = fields.text("token");
    if (!token.matches("[0-9]{1,18}")) {
      throw Refusal.invalid("token", "token must be a number");
    }
    return Long.parseLong(token);
  }

  void transfer(Exchange exchange) {
    String to = checkedNode(exchange.fields("to").text("to"));
    answer(
        exchange,
        serving().transfer(to),
        answer ->
            answer.transferred()
                ? Outcome.done(to + " is now the leader")
                : Outcome.refused(
                    "%s did not become leader in time; %s is the leader"
                        .formatted(to, requireNonNullElse(answer.leader(), "no node"))));
  }

  void load(Exchange exchange) {
    boolean isOn = exchange.fields("on").flag("on", true);
    if (isOn) {
      load.start();
    } else {
      load.stop();
    }
    overview.setLoaded(isOn);
    respond(exchange, Outcome.done(isOn ? "Load started" : "Load stopped"));
  }

  private <T> void answer(
      Exchange exchange, CompletionStage<T> stage, Function<T, Outcome> outcome) {
    exchange.then(
        stage,
        (value, failure) -> {
          overview.refresh();
          if (value == null) {
            exchange.refuse(refusal(failure));
          } else {
            respond(exchange, outcome.apply(value));
          }
        });
  }

  /** A refusal is also listed as an event, because it changes nothing that a node would report. */
  private void respond(Exchange exchange, Outcome outcome) {
    if (outcome.isRefusal()) {
      overview.record("rejected", outcome.clause());
    }
    exchange.answer(new Response(outcome.clause() + ".", outcome.isRefusal()));
  }

  private NodeClient serving() {
    return playground.client(
        overview
            .serving()
            .orElseThrow(() ->
                Refusal.unavailable("no node is serving; start or heal a majority of the nodes")));
  }

  /** Rejects requests for a stopped or paused node, which would only keep the page waiting. */
  private String running(String id) {
    switch (playground.state(checkedNode(id))) {
      case DOWN -> throw Refusal.unavailable(id + " is not running; start it first");
      case PAUSED -> throw Refusal.unavailable(id + " is paused; resume it first");
      case RUNNING -> {}
    }
    return id;
  }

  private String checkedNode(String id) {
    if (!playground.ids().contains(id)) {
      throw Refusal.invalid(404, "node", "unknown node: " + Quoted.text(id));
    }
    return id;
  }

  private static Refusal refusal(@Nullable Throwable failure) {
    String message = CallFailures.message(failure);
    if (CallFailures.isInvalid(failure)) {
      return Refusal.invalid("request", message);
    }
    if (CallFailures.cause(failure) instanceof IllegalStateException) {
      return Refusal.invalid(409, "node", message);
    }
    return CallFailures.isIndeterminate(failure)
        ? Refusal.indeterminate("the outcome is unknown: " + message)
        : Refusal.unavailable(message);
  }

  /** The handler of one button's request. */
  interface Action {
    void serve(Exchange exchange);
  }

  Map<String, Action> all() {
    return Map.of(
        "acquire", this::acquire,
        "release", this::release,
        "revoke", this::revoke,
        "transfer", this::transfer,
        "load", this::load);
  }
}
