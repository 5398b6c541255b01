package io.leasehold.store.ratis;

import io.leasehold.store.folder.DataDirectory;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Whether this member has to leave its group for good, and why. The first reason counts: what
 * follows from it is no news. Safe for many threads.
 */
final class FatalErrorHandler {

  private static final Logger LOG = LoggerFactory.getLogger(FatalErrorHandler.class);

  private final DataDirectory folder;
  private final Consumer<String> listener;
  private final Object lock = new Object();
  private volatile Optional<String> reason = Optional.empty();
  private volatile boolean dismissed;

  /**
   * @param listener is told why, once at most, on the thread that was first to see it
   */
  FatalErrorHandler(DataDirectory folder, Consumer<String> listener) {
    this.folder = folder;
    this.listener = listener;
  }

  /** Why, and what to do, in a sentence; empty while it can stay. */
  Optional<String> reason() {
    return reason;
  }

  /** Whether that is because the group has gone on without this node. */
  boolean isDismissal() {
    return dismissed;
  }

  /** It cannot go on. */
  void fail(String what, Throwable cause) {
    abort(folder.explain(what, cause), cause);
  }

  /** Like {@link #fail}, with a complete explanation. */
  void abort(String why, Throwable cause) {
    because(
        () -> {
          LOG.error("{}", why, cause);
          return why;
        });
  }

  /** The group has gone on without this node. */
  void dismissed() {
    because(
        () -> {
          dismissed = true;
          return "this node was removed from its cluster: stop it; to rejoin, start it with a new data directory and add it on another member";
        });
  }

  /** Its server has stopped, and nobody has said why. */
  void stopped() {
    because(
        () ->
            folder.explain(
                "the Raft server has stopped",
                new IllegalStateException(
                    "see this node's log for the cause, and start it again")));
  }

  private void because(Supplier<String> sentence) {
    synchronized (lock) {
      if (reason.isPresent()) {
        return;
      }
      String why = sentence.get();
      reason = Optional.of(why);
      listener.accept(why);
    }
  }
}
