package io.leasehold.store.member.ratis;

import io.leasehold.store.logging.QueuedLogger;
import io.leasehold.store.member.storage.DataDirectory;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Records why this member must stop permanently. Only the first reason is kept, since later ones
 * are consequences. Thread-safe.
 */
public final class FatalErrorHandler {

  private static final QueuedLogger LOG = QueuedLogger.of(FatalErrorHandler.class);

  private final DataDirectory directory;
  private final Consumer<String> listener;
  private final Object lock = new Object();
  private volatile Optional<String> reason = Optional.empty();
  private volatile boolean dismissed;
  private volatile boolean outlastsRestart;

  /**
   * @param listener receives the reason at most once, on the reporting thread
   */
  FatalErrorHandler(DataDirectory directory, Consumer<String> listener) {
    this.directory = directory;
    this.listener = listener;
  }

  /** Returns the cause and remedy; empty if there was no fatal error. */
  public Optional<String> reason() {
    return reason;
  }

  /** Whether the reason is this node's removal from the cluster. */
  public boolean isDismissal() {
    return dismissed;
  }

  /** Whether the failure would recur after a restart, even on a working disk with room. */
  public boolean outlastsRestart() {
    return outlastsRestart;
  }

  public void fail(String what, Throwable cause) {
    fail(what, cause, false);
  }

  private void fail(String what, Throwable cause, boolean lasting) {
    report(directory.explain(what, cause), cause, directory.outlastsRestart(cause, lasting));
  }

  /**
   * Like {@link #fail}, for a step that would also fail after a restart, unless a shortage is the
   * cause.
   */
  public void failPermanently(String what, Throwable cause) {
    fail(what, cause, true);
  }

  /** Like {@link #fail}, with a complete explanation. */
  public void abort(String why, Throwable cause) {
    report(why, cause, false);
  }

  private void report(String why, Throwable cause, boolean lasting) {
    because(() -> {
      outlastsRestart = lasting;
      LOG.error("{}", why, cause);
      return why;
    });
  }

  /** Reports this node's removal from the cluster. */
  public void dismissed() {
    because(() -> {
      dismissed = true;
      return "this node was removed from its cluster: stop it; to rejoin, start it with a new data directory and the full member list, and add it on another member";
    });
  }

  /** Reports that the Raft server stopped for an unknown reason. */
  public void stopped() {
    because(() ->
        directory.explain(
            "the Raft server has stopped",
            new IllegalStateException("see this node's log for the cause, and start it again")));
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
