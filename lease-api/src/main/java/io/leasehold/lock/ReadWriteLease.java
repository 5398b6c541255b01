package io.leasehold.lock;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;

import io.leasehold.InvalidLeaseArgumentException;
import io.leasehold.Lease;
import io.leasehold.LeaseException;
import io.leasehold.LeaseInspector;
import io.leasehold.LeaseProvider;
import io.leasehold.LeaseSettings;
import io.leasehold.LeaseStatus;
import io.leasehold.text.Quoted;
import io.leasehold.time.Timer;
import java.time.Duration;
import java.util.List;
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
 * than those of all earlier readers and writers.
 *
 * <p>A writer holds the lease {@code <name>/writer}, and each reader holds its own {@code
 * <name>/readers/<id>}. Each side acquires its lease before it looks for the other side, so at
 * least one of them sees the other.
 */
public final class ReadWriteLease {

  /** The readers that a writer awaits at a time; well below a remote client's lease limit. */
  static final int PAGE_SIZE = 100;

  private static final String WRITER = "/writer";
  private static final String READERS = "/readers/";

  private final Contender contender;
  private final LeaseInspector inspector;
  private final String name;

  private ReadWriteLease(Contender contender) {
    contender.requireRoomInName(READERS.length() + Contender.ID_LENGTH);
    this.contender = contender;
    this.inspector = contender.inspectorFor("ReadWriteLease");
    this.name = contender.settings().name();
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
    return of(provider, settings, Contender.SYSTEM_TIMER, Contender.SYSTEM_RANDOM);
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
   * @param maxWait how long to wait; zero succeeds only if nobody is writing or waiting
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
   * Like {@link #acquireRead}, but does not block. The stage fails with the same exceptions.
   * Cancelling its {@linkplain CompletionStage#toCompletableFuture() future} withdraws the request.
   */
  public CompletionStage<LeaseScope> acquireReadAsync(Duration maxWait) {
    return Acquisition.start(contender, "Read access to " + Quoted.text(name), maxWait, this::read);
  }

  /**
   * Like {@link #acquireWrite}, but does not block. The stage fails with the same exceptions.
   * Cancelling its {@linkplain CompletionStage#toCompletableFuture() future} withdraws the request.
   */
  public CompletionStage<LeaseScope> acquireWriteAsync(Duration maxWait) {
    return Acquisition.start(
        contender, "Write access to " + Quoted.text(name), maxWait, this::write);
  }

  private CompletionStage<LeaseScope> read(Acquisition<LeaseScope> call) {
    Lease reader = newReader(call);
    return call.take(reader)
        .thenCompose(taken -> inspector.find(name + WRITER))
        .thenCompose(
            writer -> {
              if (writer.isEmpty()) {
                return keep(call, reader);
              }
              var unused = call.release(reader); // the writer may be waiting for it
              return readInTurn(call);
            });
  }

  /** Registers as a reader while holding the writer's lease, so that later writers list it. */
  private CompletionStage<LeaseScope> readInTurn(Acquisition<LeaseScope> call) {
    Lease turn = call.gate(name + WRITER);
    return call.take(turn)
        .thenCompose(taken -> call.take(newReader(call)))
        .thenCompose(
            reader -> turn.checkAlive() ? keep(call, reader) : failedFuture(call.lost(turn)));
  }

  private Lease newReader(Acquisition<LeaseScope> call) {
    return call.lease(name + READERS + contender.newId());
  }

  private CompletionStage<LeaseScope> write(Acquisition<LeaseScope> call) {
    Lease writer = call.lease(name + WRITER);
    return call.take(writer)
        .thenCompose(taken -> awaitReaders(call, ""))
        .thenCompose(gone -> keep(call, writer));
  }

  /** Waits for the readers whose names follow {@code after}, one page at a time. */
  private CompletionStage<Void> awaitReaders(Acquisition<LeaseScope> call, String after) {
    return inspector
        .listPrefix(name + READERS, after, PAGE_SIZE)
        .thenCompose(
            page ->
                awaitPage(call, page)
                    .thenCompose(
                        gone ->
                            page.size() < PAGE_SIZE
                                ? completedFuture(null)
                                : awaitReaders(call, page.get(page.size() - 1).name())));
  }

  /** Acquires and releases each reader's lease, which succeeds once that reader has finished. */
  private CompletionStage<Void> awaitPage(Acquisition<LeaseScope> call, List<LeaseStatus> page) {
    int idStart = name.length() + READERS.length();
    return CompletableFuture.allOf(
        page.stream()
            .map(LeaseStatus::name)
            .filter(reader -> reader.indexOf('/', idStart) < 0) // not a recipe with a nested name
            .map(reader -> call.take(call.gate(reader)).thenCompose(call::release))
            .map(CompletionStage::toCompletableFuture)
            .toArray(CompletableFuture<?>[]::new));
  }

  private static CompletionStage<LeaseScope> keep(Acquisition<LeaseScope> call, Lease lease) {
    return LeaseScope.keep(call, List.of(lease));
  }
}
