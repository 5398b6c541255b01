package io.leasehold.raft;

import io.leasehold.store.LeaseStore;
import io.leasehold.store.core.Claim;
import io.leasehold.store.core.ClaimPage;
import io.leasehold.store.core.Reply;
import io.leasehold.store.core.SessionId;
import io.leasehold.time.Timer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Reads all claims of a session from the local replica. Each page is a separate timer task, so a
 * scan does not block the apply thread or delay deadlines. Thread-safe.
 */
final class ClaimScanner {

  private final LeaseStore store;
  private final Timer timer;
  private final int pageSize;

  ClaimScanner(LeaseStore store, Timer timer, int pageSize) {
    this.store = store;
    this.timer = timer;
    this.pageSize = pageSize;
  }

  /**
   * Starts a scan. Each page shows the table at {@code index} or later.
   *
   * @return fails if the replica does not reach the index or cannot be read; cancel it to stop
   */
  CompletableFuture<Reply.Held> scan(SessionId session, long index) {
    Scan scan = new Scan(session);
    store
        .readAt(index)
        .whenComplete(
            (reading, failure) -> {
              if (failure == null) {
                scan.schedule(reading, Optional.empty());
              } else {
                scan.result.completeExceptionally(failure);
              }
            });
    return scan.result;
  }

  private final class Scan {
    final CompletableFuture<Reply.Held> result = new CompletableFuture<>();
    private final SessionId session;
    private final List<Reply.Hold> holds = new ArrayList<>();
    private final List<Long> waiting = new ArrayList<>();

    Scan(SessionId session) {
      this.session = session;
    }

    void schedule(LeaseStore.Reading reading, Optional<Claim> after) {
      if (!result.isDone()) {
        var unused = timer.schedule(Duration.ZERO, () -> read(reading, after));
      }
    }

    private void read(LeaseStore.Reading reading, Optional<Claim> after) {
      try {
        ClaimPage page = reading.claims(session, after, pageSize);
        holds.addAll(page.held().holds());
        waiting.addAll(page.held().waiting());
        if (page.next().isPresent()) {
          schedule(reading, page.next());
        } else {
          result.complete(new Reply.Held(holds, waiting));
        }
      } catch (RuntimeException | Error e) {
        result.completeExceptionally(e); // the session sends nothing until the scan ends
      }
    }
  }
}
