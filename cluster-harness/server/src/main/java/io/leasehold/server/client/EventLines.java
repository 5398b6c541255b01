package io.leasehold.server.client;

import java.util.concurrent.Flow;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Passes the data lines of a server-sent event stream to a reader, one at a time. */
final class EventLines implements Flow.Subscriber<String> {

  private static final String DATA = "data: ";

  private final Consumer<String> reader;
  private final Runnable onHeartbeat;
  private final Consumer<RuntimeException> onReaderFailed;
  private volatile Flow.@Nullable Subscription lines;
  private volatile boolean cancelled;

  /**
   * Creates a subscriber.
   *
   * @param onHeartbeat runs for each comment line, which a node sends on an idle stream
   * @param onReaderFailed is notified if the reader throws, which ends the stream
   */
  EventLines(
      Consumer<String> reader, Runnable onHeartbeat, Consumer<RuntimeException> onReaderFailed) {
    this.reader = reader;
    this.onHeartbeat = onHeartbeat;
    this.onReaderFailed = onReaderFailed;
  }

  void cancel() {
    cancelled = true;
    Flow.Subscription subscription = lines;
    if (subscription != null) {
      subscription.cancel();
    }
  }

  @Override
  public void onSubscribe(Flow.Subscription subscription) {
    lines = subscription;
    if (cancelled) {
      subscription.cancel();
    } else {
      subscription.request(1);
    }
  }

  @Override
  public void onNext(String line) {
    if (line.startsWith(DATA)) {
      try {
        reader.accept(line.substring(DATA.length()));
      } catch (RuntimeException e) {
        cancel();
        onReaderFailed.accept(e);
        return;
      }
    } else if (line.startsWith(":")) {
      onHeartbeat.run();
    }
    Flow.Subscription subscription = lines;
    if (subscription != null) {
      subscription.request(1);
    }
  }

  @Override
  public void onError(Throwable failure) {}

  @Override
  public void onComplete() {}
}
