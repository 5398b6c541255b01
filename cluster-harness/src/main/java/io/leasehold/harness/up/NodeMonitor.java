package io.leasehold.harness.up;

import io.leasehold.harness.up.ClusterView.NodeView;
import io.leasehold.server.client.NodeClient;
import io.leasehold.server.wire.EventView;
import io.leasehold.server.wire.HealthView;
import io.leasehold.server.wire.StatusView;
import java.time.Duration;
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
  private @Nullable String note;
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
    var _ = opened.whenComplete((ended, failure) -> loop.execute(() -> stream = null));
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
    var _ = reported.whenComplete((now, failure) -> loop.execute(() -> onStatus(now, onUpdate)));
  }

  private static boolean isPending(@Nullable CompletableFuture<?> request) {
    return request != null && !request.isDone();
  }

  private void forget() {
    status = null;
    isHealthy = null;
    note = null;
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
    if (now != null) {
      isHealthy = true;
      note = now.warning();
      latencyMillis = millis;
    } else {
      latencyMillis = null;
      if (CallFailures.isUnreachable(failure) && isHealthy == null) {
        note = null; // the node is still starting
      } else {
        isHealthy = false;
        note = CallFailures.message(failure);
      }
    }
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
        isDown ? playground.whyDown(id) : note,
        process == Playground.Condition.RUNNING ? latencyMillis : null);
  }
}
