package io.leasehold.raft.internal.session;

import io.leasehold.raft.internal.transport.Transport;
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
 * Reads a session's claims (the leases that it holds or waits for) from the local replica or, on a
 * remote client, from a member. The transport reads each page asynchronously. The timer only
 * requests the pages, so that a long scan does not recurse. Thread-safe.
 */
final class ClaimScanner {

  private final Transport transport;
  private final Timer timer;
  private final int pageSize;

  ClaimScanner(Transport transport, Timer timer, int pageSize) {
    this.transport = transport;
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
    transport
        .readAt(index)
        .whenComplete((view, failure) -> {
          if (failure == null) {
            scan.schedule(view, Optional.empty());
          } else {
            scan.result.completeExceptionally(failure);
          }
        });
    return scan.result;
  }

  private final class Scan {
    final CompletableFuture<Reply.Held> result = new CompletableFuture<>();
    private final SessionId session;
    private final List<Reply.Hold> grants = new ArrayList<>();
    private final List<Long> waiting = new ArrayList<>();

    Scan(SessionId session) {
      this.session = session;
    }

    void schedule(Transport.View view, Optional<Claim> after) {
      if (!result.isDone()) {
        var _ = timer.schedule(Duration.ZERO, () -> read(view, after));
      }
    }

    private void add(Transport.View view, ClaimPage page) {
      grants.addAll(page.held().holds());
      waiting.addAll(page.held().waiting());
      if (page.next().isPresent()) {
        schedule(view, page.next());
      } else {
        result.complete(new Reply.Held(grants, waiting));
      }
    }

    private void read(Transport.View view, Optional<Claim> after) {
      try {
        view.claims(session, after, pageSize)
            .thenAccept(page -> add(view, page))
            .exceptionally(failure -> {
              result.completeExceptionally(failure);
              return null;
            });
      } catch (RuntimeException | Error e) {
        // Fail the scan even on an Error, because the session sends nothing until it ends.
        result.completeExceptionally(e);
      }
    }
  }
}
