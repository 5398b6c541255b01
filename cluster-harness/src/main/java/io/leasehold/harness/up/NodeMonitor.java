package io.leasehold.harness.up;

import static java.util.Objects.requireNonNullElse;

import io.leasehold.harness.up.ClusterView.NodeView;
import io.leasehold.server.client.NodeClient;
import io.leasehold.server.wire.EventView;
import io.leasehold.server.wire.HealthView;
import io.leasehold.server.wire.StatusView;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Polls one node and keeps its latest status and health. Confined to the event loop. */
final class NodeMonitor {

  private static final Duration RESPONSE_TIMEOUT = Duration.ofSeconds(2);

  private final String id;
  private final Playground playground;
  private final Executor loop;
  private final NodeClient client;
  private final Consumer<EventView> onEvent;
  private @Nullable CompletableFuture<?> statusRequest;
  private @Nullable CompletableFuture<?> healthRequest;
  private @Nullable CompletableFuture<Void> stream;
  private @Nullable StatusView status;
  private @Nullable Boolean isHealthy;
  private @Nullable Double latencyMillis;
  private long pid;

  /**
   * @param onEvent receives the node's events on the event loop
   */
  NodeMonitor(String id, Playground playground, Executor loop, Consumer<EventView> onEvent) {
    this.id = id;
    this.playground = playground;
    this.loop = loop;
    this.client = playground.client(id).withTimeout(RESPONSE_TIMEOUT);
    this.onEvent = onEvent;
  }

  String id() {
    return id;
  }

  /** Returns whether the node's process is running and not paused. */
  boolean isRunning() {
    return playground.state(id) == Playground.Condition.RUNNING;
  }

  /** Whether the node serves, as far as is known. */
  boolean isServing() {
    return isRunning() && !playground.isCutOff(id) && Boolean.TRUE.equals(isHealthy);
  }

  /** Returns the latest status; null if the node does not respond. */
  @Nullable StatusView status() {
    return status;
  }

  @Nullable Double latencyMillis() {
    return latencyMillis;
  }

  /** Opens the node's event stream if the node is running and no stream is open. */
  void listen() {
    if (!isRunning() || stream != null) {
      return;
    }
    CompletableFuture<Void> opened =
        client.events(event -> loop.execute(() -> onEvent.accept(event)));
    stream = opened;
    var _ = opened.whenComplete((_, _) -> loop.execute(() -> stream = null));
  }

  /**
   * Requests the node's status and health, except where the previous request is still pending.
   *
   * @param onUpdate runs on the event loop after each update
   */
  void poll(Runnable onUpdate) {
    pollStatus(onUpdate);
    if (!isRunning() || isPending(healthRequest)) {
      return;
    }
    long start = System.nanoTime();
    CompletableFuture<HealthView> health = client.health();
    healthRequest = health;
    var _ =
        health.whenComplete((now, failure) -> {
          double millis = (System.nanoTime() - start) / 1e6;
          loop.execute(() -> onHealth(now, failure, millis, onUpdate));
        });
  }

  /** Requests only the node's local status, which needs no quorum. */
  void pollStatus(Runnable onUpdate) {
    boolean isDown = playground.state(id) == Playground.Condition.DOWN;
    if (isDown || pid != playground.process(id).pid()) {
      forget();
      pid = playground.process(id).pid();
    }
    if (!isRunning() || isPending(statusRequest)) {
      return;
    }
    CompletableFuture<StatusView> reported = client.status();
    statusRequest = reported;
    var _ = reported.whenComplete((now, _) -> loop.execute(() -> onStatus(now, onUpdate)));
  }

  private static boolean isPending(@Nullable CompletableFuture<?> request) {
    return request != null && !request.isDone();
  }

  private void forget() {
    status = null;
    isHealthy = null;
    latencyMillis = null;
  }

  private void onStatus(@Nullable StatusView now, Runnable onUpdate) {
    if (isRunning()) {
      status = now;
      onUpdate.run();
    }
  }

  private void onHealth(
      @Nullable HealthView now, @Nullable Throwable failure, double millis, Runnable onUpdate) {
    if (!isRunning()) {
      return;
    }
    boolean isStarting = isHealthy == null && CallFailures.isUnreachable(failure);
    if (!isStarting) {
      isHealthy = now != null;
    }
    latencyMillis = now == null ? null : millis;
    onUpdate.run();
  }

  NodeView view() {
    Playground.Condition process = playground.state(id);
    boolean isDown = process == Playground.Condition.DOWN;
    StatusView reported = isDown ? null : status;
    return new NodeView(
        id,
        process.name().toLowerCase(Locale.ROOT),
        playground.isCutOff(id),
        isDown ? null : playground.process(id).pid(),
        client.at().toString(),
        reported == null ? null : reported.role(),
        reported == null ? 0 : reported.term(),
        reported == null ? 0 : reported.appliedIndex(),
        process == Playground.Condition.RUNNING ? isHealthy : null,
        note(process),
        process == Playground.Condition.RUNNING ? latencyMillis : null);
  }

  /**
   * Names the cluster's faults in place of the node's warnings about other members. These would
   * blame ports or TLS, because a relay accepts a connection even if its node is down.
   */
  private String note(Playground.Condition process) {
    return switch (process) {
      case DOWN -> playground.whyDown(id);
      case PAUSED -> "The process is paused, as in a long garbage collection.";
      case RUNNING -> {
        List<String> sentences = new ArrayList<>();
        if (Boolean.FALSE.equals(isHealthy)) {
          sentences.add("Not serving: " + whyNotServing() + ".");
        }
        if (status != null && status.warning() != null) {
          sentences.add("Warning: " + status.warning() + ".");
        }
        playground.ids().forEach(node -> playground.fault(node).ifPresent(sentences::add));
        yield String.join(" ", sentences);
      }
    };
  }

  private String whyNotServing() {
    if (status == null) {
      return "the node does not respond";
    }
    return requireNonNullElse(
        status.failure(), requireNonNullElse(status.waitsFor(), "no quorum responds"));
  }
}
