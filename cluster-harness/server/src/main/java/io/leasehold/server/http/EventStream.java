package io.leasehold.server.http;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.leasehold.server.wire.EventView;
import io.leasehold.server.wire.Wire;
import io.vertx.core.http.HttpServerResponse;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.Executor;

/**
 * Buffers events for one subscriber. Accepts them on any thread, and writes them on the event loop
 * with backpressure. Beyond {@value #CHARACTERS_MAX} buffered characters, events are dropped until
 * the buffer has drained; a {@code behind} event then reports their number.
 */
final class EventStream {

  /** Several thousand typical events, or one thousand with the longest names. */
  static final int CHARACTERS_MAX = 1 << 20;

  private final HttpServerResponse response;
  private final Executor loop;
  private final Object lock = new Object();

  @GuardedBy("lock")
  private final Queue<String> frames = new ArrayDeque<>();

  /** The total length of the frames. */
  @GuardedBy("lock")
  private int characters;

  @GuardedBy("lock")
  private long missed;

  @GuardedBy("lock")
  private boolean isDraining;

  EventStream(HttpServerResponse response, Executor loop) {
    this.response = response;
    this.loop = loop;
  }

  void offer(EventView event) {
    offer("event: " + event.event() + "\ndata: " + Wire.text(event) + "\n\n");
  }

  /** Queues a heartbeat comment, unless other frames are pending. */
  void offerHeartbeat() {
    synchronized (lock) {
      if (!frames.isEmpty() || missed > 0) {
        return;
      }
    }
    offer(": heartbeat\n\n");
  }

  private void offer(String frame) {
    synchronized (lock) {
      if (missed > 0 || characters + frame.length() > CHARACTERS_MAX) {
        missed++;
        return;
      }
      frames.add(frame);
      characters += frame.length();
      if (isDraining) {
        return;
      }
      isDraining = true;
    }
    loop.execute(this::drain);
  }

  /** Writes until the write queue is full, and resumes when it drains. Runs on the event loop. */
  private void drain() {
    StringBuilder batch = new StringBuilder();
    synchronized (lock) {
      while (!frames.isEmpty() && batch.length() < 16_384) {
        batch.append(frames.remove());
      }
      characters -= batch.length();
      if (batch.length() == 0 && missed > 0) {
        EventView behind = EventView.behind(missed);
        batch.append("event: behind\ndata: ").append(Wire.text(behind)).append("\n\n");
        missed = 0;
      }
      if (batch.length() == 0) {
        isDraining = false;
        return;
      }
    }
    if (response.closed() || response.ended()) {
      // Leave isDraining set, so that no further drain is scheduled.
      return;
    }
    var _ = response.write(batch.toString());
    if (response.writeQueueFull()) {
      response.drainHandler(_ -> drain());
    } else {
      loop.execute(this::drain);
    }
  }
}
