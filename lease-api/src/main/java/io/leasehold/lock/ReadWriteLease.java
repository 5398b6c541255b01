package io.leasehold.lock;

import static io.leasehold.internal.queue.QueueLayout.WRITER;
import static java.util.concurrent.CompletableFuture.failedFuture;

import io.leasehold.InvalidLeaseArgumentException;
import io.leasehold.Lease;
import io.leasehold.LeaseEvent;
import io.leasehold.LeaseException;
import io.leasehold.LeaseInspector;
import io.leasehold.LeaseProvider;
import io.leasehold.LeaseSettings;
import io.leasehold.LeaseStatus;
import io.leasehold.LeaseUnavailableException;
import io.leasehold.Subscription;
import io.leasehold.internal.provider.AcquireAndList;
import io.leasehold.internal.provider.DenialObserver;
import io.leasehold.internal.provider.RandomIds;
import io.leasehold.internal.provider.TransactionCheck;
import io.leasehold.internal.provider.WaitMeters;
import io.leasehold.internal.queue.AccessTurns;
import io.leasehold.internal.queue.QueueLayout;
import io.leasehold.internal.text.Quoted;
import io.leasehold.time.Timer;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeoutException;
import java.util.random.RandomGenerator;

/**
 * Admits any number of readers or one writer, across all processes. Readers and writers wait in one
 * FIFO queue, so neither kind starves the other. Thread-safe.
 *
 * <pre>{@code
 * ReadWriteLease catalog = ReadWriteLease.of(leases, LeaseSettings.of("catalog", pod, ttl));
 * try (LeaseScope write = catalog.acquireWrite(maxWait)) {
 *   rebuild(write.fencingToken());
 * } // throws LockLostException if the lease was lost before this point
 * }</pre>
 *
 * <p>There is no upgrade, downgrade or reentrancy. Every acquire is a separate contender, so a
 * reader that asks to write waits for itself until the timeout. A writer's fencing token is greater
 * than those of all earlier readers and writers. Acquiring write access inside a writing Spring
 * transaction fails, as for a {@link LeaseScope}.
 *
 * <p>A writer holds the lease {@code <name>/writer}, and each reader holds its own {@code
 * <name>/readers/<id>}. Each side acquires its lease, and then waits for the other side's leases
 * with lower tokens. All readers behind a writer therefore enter together. Once a second writer
 * waits, callers first queue with a ticket, {@code <name>/writer#<id>}, which only decides the
 * order.
 *
 * <p>A remote client's member reports each waiter's turn. For any other provider with a waiter near
 * the front, each ticket causes two events, and a distant waiter watches only the last earlier
 * ticket that conflicts with its own. A waiter whose watch stalls, as on a member with a stalled
 * disk, keeps its place until its wait ends, and so delays others like a holder. So does a waiter
 * whose requests time out, or a writer that cannot list the readers, for up to five attempts at a
 * request.
 *
 * <p>A waiter keeps its ticket if a request fails after more than a second, and makes up to five
 * attempts within its wait. In an outage, a call can therefore take five request timeouts to fail.
 */
public final class ReadWriteLease {

  /** The readers that a writer awaits at a time; well below a remote client's lease limit. */
  static final int PAGE_SIZE = 100;

  /**
   * The page size for listing readers. It is large, because a writer that needs many listings lets
   * readers queue faster than they leave.
   */
  static final int READERS_LISTED = 2_000;

  /**
   * The page size of a writer's first listing. It is small, because a remote client limits its
   * concurrent listings by the rows that they ask for.
   */
  static final int FIRST_LISTED = 100;

  private static final int WRITERS_LISTED = 10;

  private static final String READERS = "/readers/";

  /**
   * A marker that replaces the last hexadecimal digit in the owner of the writer's lease. It shows
   * readers that this writer does not wait for readers with greater tokens. A reader fails behind a
   * writer without the marker, because each could wait for the other.
   */
  private static final String TOKEN_ORDER = "t";

  private final Contender contender;
  private final LeaseInspector inspector;
  private final String name;
  private final TicketQueue queue;

  private ReadWriteLease(Contender contender) {
    contender.requireRoomInName(READERS.length() + Contender.ID_LENGTH);
    this.contender = contender;
    this.inspector = contender.inspectorFor("ReadWriteLease");
    this.name = contender.settings().name();
    this.queue = new TicketQueue(contender, QueueLayout.ofReadWrite(name));
  }

  /**
   * Returns a read-write lease. No request is sent, and there is nothing to close.
   *
   * @param settings a name of at most 487 bytes and an owner of at most 239, which both get a
   *     suffix, and each grant's TTL, renewal interval and value. Reclaim is not supported
   * @throws InvalidLeaseArgumentException if an argument is outside these limits
   * @throws UnsupportedOperationException if the provider has no inspector
   */
  public static ReadWriteLease of(LeaseProvider provider, LeaseSettings settings) {
    return of(provider, settings, Contender.SYSTEM_TIMER, RandomIds.SHARED);
  }

  /**
   * Like {@link #of(LeaseProvider, LeaseSettings)}, for deterministic tests.
   *
   * @param timer ends waits
   * @param random chooses reader ids and owner suffixes. Do not seed two generators alike, because
   *     calls with the same owner and suffix would share a grant
   */
  public static ReadWriteLease of(
      LeaseProvider provider, LeaseSettings settings, Timer timer, RandomGenerator random) {
    return new ReadWriteLease(new Contender(provider, settings, timer, random));
  }

  /**
   * Blocks until all earlier writers have finished. Nothing is held after any exception.
   *
   * @param maxWait how long to wait; zero succeeds only if no writer is writing or waiting
   * @throws TimeoutException if read access was not acquired within {@code maxWait}
   * @throws LeaseException if the store is unavailable or its queue is full
   */
  public LeaseScope acquireRead(Duration maxWait) throws InterruptedException, TimeoutException {
    return Acquisition.await(() -> acquireReadAsync(maxWait));
  }

  /**
   * Blocks until all earlier readers and writers have finished. Nothing is held after any
   * exception.
   *
   * @param maxWait how long to wait; zero makes a single attempt
   * @throws TimeoutException if write access was not acquired within {@code maxWait}
   * @throws LeaseException if the store is unavailable or its queue is full, or if the writer's
   *     lease was lost while it waited for readers
   */
  public LeaseScope acquireWrite(Duration maxWait) throws InterruptedException, TimeoutException {
    return Acquisition.await(() -> acquireWriteAsync(maxWait));
  }

  /**
   * Like {@link #acquireRead}, but does not block. The stage fails with the same exceptions. It is
   * withdrawn like that of {@link LeaseScope#acquireAllAsync}.
   */
  public CompletionStage<LeaseScope> acquireReadAsync(Duration maxWait) {
    return Acquisition.start(
        contender,
        "Read access to " + Quoted.text(name),
        holds -> holds.named(name + WRITER),
        maxWait,
        this::read);
  }

  /**
   * Like {@link #acquireWrite}, but does not block. The stage fails with the same exceptions. It is
   * withdrawn like that of {@link LeaseScope#acquireAllAsync}.
   */
  public CompletionStage<LeaseScope> acquireWriteAsync(Duration maxWait) {
    TransactionCheck.beforeLocking(contender.provider(), name);
    return Acquisition.start(
        contender,
        "Write access to " + Quoted.text(name),
        holds -> holds.named(name + WRITER).or(() -> holds.startingWith(name + READERS)),
        maxWait,
        this::write);
  }

  private CompletionStage<LeaseScope> read(Acquisition<LeaseScope> call) {
    if (call.waits() && queue.divertsNewcomers()) {
      return readInTurn(call);
    }
    Lease reader = newReader(call);
    return takeAndListWriters(call, reader)
        .thenCompose(writers -> {
          long token = tokenOf(reader);
          // Also queue if the page is full and ends in a writer's ticket, since the next page
          // may have an older ticket.
          boolean queued =
              (writers.size() == WRITERS_LISTED
                      && isWritersTicketBefore(writers.get(WRITERS_LISTED - 1), Long.MAX_VALUE))
                  || writers.stream().anyMatch(it -> isWritersTicketBefore(it, token));
          if (!queued && writers.stream().noneMatch(it -> isWriterBefore(it, token))) {
            return keep(call, reader);
          }
          if (!call.waits()) {
            return failedFuture(call.timeout());
          }
          if (!queued) {
            return awaitWriter(call, reader);
          }
          call.discard(reader);
          return readInTurn(call);
        });
  }

  private CompletionStage<List<LeaseStatus>> takeAndListWriters(
      Acquisition<LeaseScope> call, Lease reader) {
    AcquireAndList.Calls calls =
        AcquireAndList.of(inspector)
            .start(reader, call.leaseWait(), name + WRITER, "", WRITERS_LISTED);
    return call.track(reader, calls.granted())
        .thenCompose(granted -> granted ? calls.listing().get() : failedFuture(call.timeout()));
  }

  private boolean isWritersTicketBefore(LeaseStatus lease, long token) {
    return lease.name().startsWith(queue.prefix() + AccessTurns.WRITE)
        && lease.fencingToken() < token;
  }

  private boolean isWriterBefore(LeaseStatus lease, long token) {
    return lease.name().equals(name + WRITER) && lease.fencingToken() < token;
  }

  private CompletionStage<LeaseScope> readInTurn(Acquisition<LeaseScope> call) {
    return takeInTurn(call, AccessTurns.READ, newReader(call))
        .thenCompose(reader -> awaitWriter(call, reader));
  }

  /**
   * Queues, and holds the ticket until the lease is granted, so that fencing tokens increase in
   * queue order.
   */
  private CompletionStage<Lease> takeInTurn(
      Acquisition<LeaseScope> call, String request, Lease lease) {
    CompletableFuture<TicketQueue.Turn> turn = new CompletableFuture<>();
    Subscription place = queue.join(call, request, turn::complete);
    return turn.thenCompose(now -> call.takeRetrying(lease, now.lasts()))
        .whenComplete((_, _) -> place.close());
  }

  /** A waiting reader's next step. */
  private enum Next {
    ENTER,
    LOOK_AGAIN,
    REJECT_UNMARKED_WRITER,
    START_OVER
  }

  /** Waits until no writer has a lower token. */
  private CompletionStage<LeaseScope> awaitWriter(Acquisition<LeaseScope> call, Lease reader) {
    CompletableFuture<Boolean> served = new CompletableFuture<>();
    var _ = call.newPhase().thenRun(() -> served.complete(false));
    WaitMeters.of(reader).countAsWaiter(name + WRITER, served);
    return watchWriter(call, reader, served);
  }

  /**
   * Each reader has its own watch, which starts after the reader's grant, so a user's callback that
   * blocks the watch's thread delays no other reader.
   */
  private CompletionStage<LeaseScope> watchWriter(
      Acquisition<LeaseScope> call, Lease reader, CompletableFuture<Boolean> served) {
    long token = tokenOf(reader);
    CompletableFuture<Next> next = new CompletableFuture<>();
    CompletableFuture<Void> waiting = call.newPhaseHolding(reader);
    var _ = waiting.thenRun(() -> next.complete(Next.START_OVER));
    Subscription watch =
        inspector.watch(
            name + WRITER,
            new DenialObserver(
                event -> nextAfter(event, token).ifPresent(next::complete), call::fail));
    return next.thenCompose(step -> {
      watch.close();
      waiting.complete(null);
      return switch (reader.checkAlive() ? step : Next.START_OVER) {
        case ENTER -> {
          served.complete(true);
          yield keep(call, reader);
        }
        case LOOK_AGAIN -> watchWriter(call, reader, served);
        case REJECT_UNMARKED_WRITER ->
            failedFuture(
                new LeaseUnavailableException(
                    "Lease %s is held by a plain lease or by a release that is too old; give that lease another name, or stop all users of the read-write lease and upgrade them together"
                        .formatted(Quoted.text(name + WRITER))));
        case START_OVER -> {
          call.discard(reader);
          served.complete(false);
          yield call.hasEnded() ? failedFuture(new CancellationException()) : read(call);
        }
      };
    });
  }

  private static Optional<Next> nextAfter(LeaseEvent writer, long readersToken) {
    return switch (writer.kind()) {
      case FREE, RELEASED, EXPIRED, TAKEN_OVER -> Optional.of(Next.ENTER);
      // The event does not show whether the writer's lease is already free.
      case REVOKED -> Optional.of(Next.LOOK_AGAIN);
      case CURRENT, GRANTED -> {
        if (writer.fencingToken() > readersToken) {
          yield Optional.of(Next.ENTER);
        }
        yield Objects.requireNonNull(writer.owner()).endsWith(TOKEN_ORDER)
            ? Optional.empty()
            : Optional.of(Next.REJECT_UNMARKED_WRITER);
      }
    };
  }

  private Lease newReader(Acquisition<LeaseScope> call) {
    return call.lease(name + READERS + contender.newId());
  }

  private Lease writersLease(Acquisition<LeaseScope> call) {
    String owner = call.settings().owner();
    String marked = owner.substring(0, owner.length() - 1) + TOKEN_ORDER;
    return call.handle(call.settings().withName(name + WRITER).withOwner(marked));
  }

  private CompletionStage<LeaseScope> write(Acquisition<LeaseScope> call) {
    Lease writer = writersLease(call);
    if (call.waits() && queue.divertsNewcomers()) {
      return writeInTurn(call, writer);
    }
    AcquireAndList.Calls calls =
        AcquireAndList.of(inspector)
            .start(writer, Duration.ZERO, name + "/", name + READERS, FIRST_LISTED);
    return call.track(writer, calls.granted())
        .thenCompose(granted ->
            granted
                ? calls
                    .listing()
                    .get()
                    .thenCompose(page -> writeUnlessOthersWait(call, writer, page))
                : writeInTurn(call, writer));
  }

  /**
   * Queues the writer if there is an earlier ticket, and otherwise waits for the readers. The first
   * page normally has both the readers and the tickets, which saves a read.
   */
  private CompletionStage<LeaseScope> writeUnlessOthersWait(
      Acquisition<LeaseScope> call, Lease writer, List<LeaseStatus> page) {
    if (page.size() < FIRST_LISTED) {
      return hasEarlierTicket(page, writer)
          ? writeInTurn(call, writer)
          : awaitReaders(call, writer, "", page);
    }
    return inspector
        .listPrefix(queue.prefix(), "", PAGE_SIZE)
        .thenCompose(tickets ->
            hasEarlierTicket(tickets, writer)
                ? writeInTurn(call, writer)
                : awaitReadersAfter(call, writer, ""));
  }

  private boolean hasEarlierTicket(List<LeaseStatus> leases, Lease writer) {
    return leases.stream()
        .anyMatch(it -> queue.isTicket(it) && it.fencingToken() < tokenOf(writer));
  }

  private CompletionStage<LeaseScope> writeInTurn(Acquisition<LeaseScope> call, Lease writer) {
    if (!call.waits()) {
      return failedFuture(call.timeout());
    }
    call.discard(writer);
    return takeInTurn(call, AccessTurns.WRITE, writer)
        .thenCompose(_ -> awaitReadersAfter(call, writer, ""));
  }

  private CompletionStage<LeaseScope> awaitReadersAfter(
      Acquisition<LeaseScope> call, Lease writer, String after) {
    return call.retrying(
            writer::checkAlive, () -> inspector.listPrefix(name + READERS, after, READERS_LISTED))
        .thenCompose(page -> awaitReaders(call, writer, after, page));
  }

  /**
   * Waits for the earlier readers on this page and the following ones. Acquiring a reader's lease
   * succeeds once that reader has finished. With more than {@link #PAGE_SIZE} readers, the writer
   * waits for the newest ones and then lists again, since most others have left by then.
   */
  private CompletionStage<LeaseScope> awaitReaders(
      Acquisition<LeaseScope> call, Lease writer, String after, List<LeaseStatus> page) {
    long token = tokenOf(writer);
    List<LeaseStatus> earlier =
        page.stream()
            .filter(lease -> isReader(lease.name()) && lease.fencingToken() < token)
            .sorted(Comparator.comparingLong(LeaseStatus::fencingToken).reversed())
            .toList();
    return CompletableFuture.allOf(
            earlier.stream()
                .limit(PAGE_SIZE)
                .map(reader -> call.takeRetrying(call.gate(reader.name()), writer::checkAlive))
                .map(gate -> gate.thenAccept(call::discard))
                .map(CompletionStage::toCompletableFuture)
                .toArray(CompletableFuture<?>[]::new))
        .thenCompose(_ -> {
          if (earlier.size() > PAGE_SIZE) {
            return awaitReadersAfter(call, writer, after);
          }
          return page.size() < READERS_LISTED
              ? keep(call, writer)
              : awaitReadersAfter(call, writer, page.getLast().name());
        });
  }

  /**
   * Returns whether a lease is one of this lock's readers, and not part of another recipe whose
   * name starts with the readers' prefix.
   */
  private boolean isReader(String lease) {
    return lease.startsWith(name + READERS) && lease.indexOf('/', (name + READERS).length()) < 0;
  }

  /**
   * Returns the lease's token, or zero if it is lost. No token is below zero, so the call then
   * waits for nobody, and detects the loss before it returns.
   */
  private static long tokenOf(Lease lease) {
    return lease.fencingToken().orElse(0);
  }

  private static CompletionStage<LeaseScope> keep(Acquisition<LeaseScope> call, Lease lease) {
    return LeaseScope.keep(call, List.of(lease));
  }
}
