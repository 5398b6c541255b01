package io.leasehold.server.cli;

import io.leasehold.server.client.NodeCallException;
import io.leasehold.server.client.NodeClient;
import io.leasehold.server.client.Responses;
import io.leasehold.server.wire.EventView;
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
  private final Consumer<String> warnings;
  private final Duration silenceMax;
  private final String prefix;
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
    Runnable reportGap =
        () -> {
          if (gap.getAndSet(false)) {
            events.put(EventView.resumed());
          }
        };
    CompletableFuture<Void> ended =
        node.events(
            prefix,
            event -> {
              reportGap.run();
              events.put(event);
            },
            () -> {
              sawHeartbeat.set(true);
              reportGap.run();
            });
    var _ = ended.whenComplete((_, _) -> events.wake());
    return new Attempt(events, sawHeartbeat, ended);
  }

  @Override
  public EventView next() throws InterruptedException {
    while (true) {
      boolean ended = attempt.ended().isDone();
      Optional<EventView> event = attempt.events().poll(ended ? Duration.ZERO : silenceMax);
      if (event.isPresent()) {
        connected();
        return event.get();
      }
      // A node in the client role has no leader to report, so it may send nothing but heartbeats.
      boolean sawHeartbeat = attempt.sawHeartbeat().getAndSet(false);
      if (sawHeartbeat) {
        connected();
      }
      boolean alive = sawHeartbeat && !attempt.ended().isDone();
      if (!alive && attempt.events().isEmpty()) {
        reconnect();
      }
    }
  }

  private void connected() {
    hasConnected = true;
    reconnecting = false;
    reportedProblem = "";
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
    reportAccessProblem(attempt.ended().handle((_, failure) -> failure).join());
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
