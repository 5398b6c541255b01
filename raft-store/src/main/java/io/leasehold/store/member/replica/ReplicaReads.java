package io.leasehold.store.member.replica;

import io.leasehold.internal.concurrent.ThreadContext;
import io.leasehold.internal.text.DurationText;
import io.leasehold.store.TableDigest;
import io.leasehold.store.config.StoreConfig;
import io.leasehold.store.core.CheckpointPage;
import io.leasehold.store.core.Claim;
import io.leasehold.store.core.ClaimPage;
import io.leasehold.store.core.SessionId;
import io.leasehold.store.member.ratis.ReadIndex;
import io.leasehold.store.member.storage.table.TableException;
import io.leasehold.store.member.storage.table.TableReader;
import io.leasehold.store.protocol.LeaseReading;
import io.leasehold.store.protocol.LeaseStore.Moment;
import io.leasehold.store.protocol.LeaseStore.Reading;
import io.leasehold.store.protocol.ProposeException;
import io.leasehold.store.protocol.proto.ClientProtos.LeasePage;
import io.leasehold.time.Timer;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BinaryOperator;
import java.util.function.Function;
import java.util.function.Supplier;

/** Reads of this node's own replica. Thread-safe. */
final class ReplicaReads {

  private static final Comparator<ReadIndex.Commit> BY_AGE =
      Comparator.comparingLong(ReadIndex.Commit::term)
          .thenComparingLong(ReadIndex.Commit::leaseTimeNanos);

  private final StoreConfig config;
  private final Supplier<TableReader> table;
  private final CommitRequests commits;
  private final Supplier<CompletionStage<ReadIndex.Commit>> readIndex;
  private final Timer timer;
  private final AppliedReads waiting = new AppliedReads();

  /** The latest confirmation. Its lease time is later than the table's while the log is idle. */
  private final AtomicReference<ReadIndex.Commit> confirmed =
      new AtomicReference<>(new ReadIndex.Commit(0, 0, 0));

  /**
   * A comparison of replicas asks for digests at a future index, and then reads a lease until the
   * log gets there. Meanwhile no read is confirmed, so that each takes a barrier.
   */
  private final AtomicInteger waitingDigests = new AtomicInteger();

  /** One at a time, because concurrent scans would take the processors from renewals. */
  private final Executor digests;

  /**
   * @param table opens a view of the current table
   * @param readIndex see {@link ReadIndex#confirm}
   */
  ReplicaReads(
      StoreConfig config,
      Supplier<TableReader> table,
      CommitRequests commits,
      Supplier<CompletionStage<ReadIndex.Commit>> readIndex,
      Timer timer) {
    this.readIndex = readIndex;
    this.config = config;
    this.table = table;
    this.commits = commits;
    this.timer = timer;
    ThreadContext context = ThreadContext.capture();
    this.digests =
        new ThreadPoolExecutor(
            0,
            1,
            0,
            TimeUnit.SECONDS,
            new LinkedBlockingQueue<>(),
            task -> context.named("leasehold-" + config.nodeId() + "-digest", task));
  }

  /** See {@link io.leasehold.store.protocol.LeaseStore#readAt}. */
  CompletableFuture<Reading> readAt(long index) {
    return reached(index, config.readTimeout()).thenApply(_ -> new TableReading());
  }

  /** See {@link io.leasehold.store.protocol.LeaseStore#confirmRead}. */
  CompletableFuture<Long> confirm() {
    if (waitingDigests.get() > 0) {
      return CompletableFuture.failedFuture(
          new ProposeException("a digest waits for log entries", true, null));
    }
    return readIndex
        .get()
        .thenCompose(commit ->
            reached(commit.index(), ReadIndex.TIMEOUT)
                .thenApply(_ -> {
                  confirmed.accumulateAndGet(commit, BinaryOperator.maxBy(BY_AGE));
                  return commit.index();
                }))
        .toCompletableFuture();
  }

  /**
   * See {@link io.leasehold.store.protocol.LeaseStore#digestAt}. The view of a future index is
   * opened on the apply thread, before the next entry. The caller never opens it, because that may
   * wait for the disk.
   */
  CompletableFuture<TableDigest> digestAt(long index) {
    Thread caller = Thread.currentThread();
    CompletableFuture<Void> reached = reached(index, config.readTimeout());
    waitingDigests.incrementAndGet();
    var _ = reached.whenComplete((_, _) -> waitingDigests.decrementAndGet());
    return reached
        .<Optional<TableReader>>thenApply(
            _ -> Thread.currentThread().equals(caller) ? Optional.empty() : Optional.of(open()))
        .thenApplyAsync(
            view -> readAndClose(view.orElseGet(this::open), TableReader::digest), digests);
  }

  /** Releases reads that wait for this index. Called on the apply thread. */
  void applied(long index) {
    waiting.applied(index);
  }

  /** Fails all waiting and future reads. */
  void close(String because) {
    waiting.close(because);
  }

  private CompletableFuture<Void> reached(long index, Duration timeout) {
    CompletableFuture<Void> reached = waiting.await(index);
    if (!reached.isDone()) {
      Timer.Cancellable limit = timer.schedule(timeout, () -> giveUp(index, timeout, reached));
      var _ = reached.whenComplete((_, _) -> limit.cancel());
      commits.waiting(index, reached);
    }
    return reached;
  }

  private void giveUp(long index, Duration timeout, CompletableFuture<Void> reached) {
    waiting.forget(index, reached);
    reached.completeExceptionally(
        new ProposeException(
            "this replica has not caught up to index %s within %s"
                .formatted(index, DurationText.of(timeout)),
            true,
            null));
  }

  private TableReader open() {
    try {
      ReadIndex.Commit latest = Objects.requireNonNull(confirmed.get());
      return table.get().notBefore(latest.term(), latest.leaseTimeNanos());
    } catch (TableException e) {
      throw unreadable(e);
    }
  }

  private static <T> T readAndClose(TableReader view, Function<TableReader, T> question) {
    try (view) {
      return question.apply(view);
    } catch (TableException e) {
      throw unreadable(e);
    }
  }

  private static ProposeException unreadable(TableException e) {
    return new ProposeException("the table cannot be read now: " + e.getMessage(), true, e);
  }

  /** Opens a new view for each call. */
  private final class TableReading implements Reading {

    @Override
    public Moment all() {
      return read(TableReader::leases);
    }

    @Override
    public Moment find(String name) {
      return read(view -> view.find(name).stream().toList());
    }

    @Override
    public Moment page(String prefix, String after, int limit) {
      return read(view -> view.page(prefix, after, limit));
    }

    @Override
    public LeasePage pageAcross(List<String> prefixes, String after, int limit, int extendedLimit) {
      return readAndClose(open(), view -> view.encodedPage(prefixes, after, limit, extendedLimit));
    }

    @Override
    public ClaimPage claims(SessionId session, Optional<Claim> after, int limit) {
      return readAndClose(open(), view -> view.claims(session, after, limit));
    }

    @Override
    public CheckpointPage findCheckpoint(String name) {
      return readAndClose(open(), view -> view.findCheckpoint(name));
    }

    @Override
    public CheckpointPage checkpoints(List<String> prefixes, String after, int limit) {
      return readAndClose(open(), view -> view.checkpoints(prefixes, after, limit));
    }

    private Moment read(Function<TableReader, List<LeaseReading>> question) {
      return readAndClose(open(), view -> new Moment(view.appliedIndex(), question.apply(view)));
    }
  }
}
