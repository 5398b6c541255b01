package io.leasehold.harness.up;

import io.leasehold.harness.up.ClusterView.HistoryEntry;
import io.leasehold.harness.up.ClusterView.Sample;
import io.leasehold.server.http.Exchange;
import io.leasehold.server.wire.Wire;
import io.leasehold.time.Timer;
import io.vertx.core.http.HttpServerResponse;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * The update streams of the open pages. Each update has the latest state and the events since the
 * page's previous update. A slow reader skips states. Confined to the event loop.
 */
final class PageStreams {

  /**
   * A browser opens at most six connections to a server, for all its tabs, and queues further
   * requests. Each stream occupies one, so this leaves two for the buttons and for loading a page.
   */
  static final int PAGES_MAX = 4;

  /** Short enough to seem immediate, and long enough to batch related changes. */
  private static final Duration BATCH_DELAY = Duration.ofMillis(40);

  private final Timer timer;
  private final Map<Exchange, Page> pages = new LinkedHashMap<>();
  private boolean isDue;

  PageStreams(Timer timer) {
    this.timer = timer;
  }

  /** An open page, and the sequence numbers of the last event and sample sent to it. */
  private static final class Page {
    private final HttpServerResponse response;
    private final String filter;
    private long happenings;
    private long samples;

    Page(HttpServerResponse response, String filter) {
      this.response = response;
      this.filter = filter;
    }
  }

  /**
   * Opens a stream for a page; it ends when the page closes, or if it is the oldest of too many.
   */
  void open(Exchange exchange, Overview overview) {
    String filter = exchange.query("filter").getOrDefault("filter", "");
    if (pages.size() >= PAGES_MAX) {
      end(pages.keySet().iterator().next(), "suspended");
    }
    HttpServerResponse response = exchange.response();
    response
        .setChunked(true)
        .putHeader("Content-Type", "text/event-stream; charset=utf-8")
        .putHeader("Cache-Control", "no-store");
    Page page = new Page(response, filter);
    pages.put(exchange, page);
    exchange.whenGone(() -> {
      pages.remove(exchange);
      overview.setWatched(!pages.isEmpty());
    });
    overview.setWatched(true);
    var _ = response.write("retry: 1000\n\n");
    send(page, overview);
  }

  /** Schedules an update of all open pages. */
  void changed(Overview overview) {
    if (isDue || pages.isEmpty()) {
      return;
    }
    isDue = true;
    var _ =
        timer.schedule(
            BATCH_DELAY,
            () -> {
              isDue = false;
              pages.values().forEach(page -> send(page, overview));
            });
  }

  private static void send(Page page, Overview overview) {
    if (page.response.closed() || page.response.ended() || page.response.writeQueueFull()) {
      return; // the next update includes the skipped events
    }
    StringBuilder text = new StringBuilder();
    List<HistoryEntry> happenings = overview.history().after(page.happenings);
    if (!happenings.isEmpty()) {
      page.happenings = happenings.getLast().number();
      frame(text, "happenings", Wire.text(happenings));
    }
    List<Sample> samples = overview.samplesAfter(page.samples);
    if (!samples.isEmpty()) {
      page.samples = samples.getLast().number();
      frame(text, "samples", Wire.text(samples));
    }
    frame(text, "state", Wire.text(overview.view(page.filter)));
    var _ = page.response.write(text.toString());
  }

  private static void frame(StringBuilder text, String event, String json) {
    text.append("event: ").append(event).append("\ndata: ").append(json).append("\n\n");
  }

  /** Ends a stream, and tells its page why. */
  private void end(Exchange exchange, String reason) {
    pages.remove(exchange);
    HttpServerResponse response = exchange.response();
    if (!response.closed() && !response.ended()) {
      StringBuilder text = new StringBuilder();
      frame(text, "end", Wire.text(reason));
      var _ = response.end(text.toString());
    }
  }

  /** Ends all streams. */
  void close() {
    List.copyOf(pages.keySet()).forEach(exchange -> end(exchange, "stopped"));
  }
}
