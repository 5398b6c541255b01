package io.leasehold.harness.cli;

import io.leasehold.harness.client.NodeCallException;
import io.leasehold.harness.client.NodeClient;
import io.leasehold.harness.client.Responses;
import io.leasehold.harness.wire.EventView;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;

/** Reads a node's event stream, and opens a new one whenever it ends or falls silent. */
final class HttpEvents implements EventSource {
  /** Reconnects after this long without data. A node sends a heartbeat every ten seconds. */
  static final Duration SILENCE_MAX = Duration.ofSeconds(30);

  private static final Duration RETRY_DELAY = Duration.ofMillis(500);

  private final NodeClient node;
  private final String prefix;
  private final Consumer<String> warnings;
  private final Duration silenceMax;
  private Attempt attempt;
  private boolean hasConnected;
  private boolean reconnecting;
  private String reportedProblem = "";

  HttpEvents(NodeClient node, String prefix, Consumer<String> warnings, Duration silenceMax) {
    this.node = node;
    this.prefix = prefix;
    this.warnings = warnings;
    this.silenceMax = silenceMax;
    this.attempt = connect(false);
  }

  private record Attempt(
      EventQueue events, AtomicBoolean sawHeartbeat, CompletableFuture<Void> ended) {}

  private Attempt connect(boolean resumes) {
    EventQueue events = new EventQueue();
    AtomicBoolean sawHeartbeat = new AtomicBoolean();
    AtomicBoolean gap = new AtomicBoolean(resumes);
    CompletableFuture<Void> ended =
        node.events(
            prefix,
            event -> {
              if (gap.getAndSet(false)) {
                events.put(EventView.resumed());
              }
              events.put(event);
            },
            () -> sawHeartbeat.set(true));
    var unused = ended.whenComplete((done, failure) -> events.wake());
    return new Attempt(events, sawHeartbeat, ended);
  }

  @Override
  public EventView next() throws InterruptedException {
    while (true) {
      boolean ended = attempt.ended().isDone();
      Optional<EventView> event = attempt.events().poll(ended ? Duration.ZERO : silenceMax);
      if (event.isPresent()) {
        hasConnected = true;
        reconnecting = false;
        reportedProblem = "";
        return event.get();
      }
      boolean alive = attempt.sawHeartbeat().getAndSet(false) && !attempt.ended().isDone();
      if (!alive && attempt.events().isEmpty()) {
        reconnect();
      }
    }
  }

  private void reconnect() {
    if (!hasConnected) {
      if (attempt.ended().isDone()) {
        Responses.await(attempt.ended());
      }
      throw new CommandFailedException(node.at() + " sent no events; check --http");
    }
    close();
    if (!reconnecting) {
      reconnecting = true;
      warnings.accept("lost the connection to " + node.at() + "; reconnecting");
    }
    reportAccessProblem(attempt.ended().handle((done, failure) -> failure).join());
    LockSupport.parkNanos(RETRY_DELAY.toNanos());
    attempt = connect(true);
  }

  /**
   * Warns if a reconnection fails because of the token or TLS. Otherwise, a node that restarted
   * with another token or CA would look like a long outage.
   */
  private void reportAccessProblem(@Nullable Throwable failure) {
    if (failure instanceof NodeCallException call
        && (call.status() == 401 || call.getCause() instanceof SSLException)
        && !reportedProblem.equals(call.getMessage())) {
      reportedProblem = String.valueOf(call.getMessage());
      warnings.accept(reportedProblem);
    }
  }

  @Override
  public void close() {
    attempt.ended().cancel(true);
    attempt.events().close();
  }
}
