package io.leasehold.store.member.replica;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.leasehold.store.core.Batch;
import io.leasehold.store.core.BatchReply;
import io.leasehold.store.core.Event;
import io.leasehold.store.core.SessionId;
import io.leasehold.store.member.health.CommitLatency;
import io.leasehold.store.protocol.LeaseStore;
import io.leasehold.store.protocol.ProposeException;
import io.leasehold.store.protocol.codec.BatchCodec;
import io.leasehold.store.protocol.codec.CombinedCodec;
import io.leasehold.store.protocol.codec.MalformedBatchException;
import io.leasehold.time.Ticker;
import io.leasehold.time.Timer;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.thirdparty.com.google.protobuf.UnsafeByteOperations;
import org.jspecify.annotations.Nullable;

/**
 * Collects the batches of many sessions into shared log entries. Thread-safe; performs no I/O.
 *
 * <p>The next entry is sent once a batch's delay has elapsed and the previous entry has completed,
 * as in group commit. It also lingers for the next batches of the clients just served. Further
 * rules depend on how long commits take:
 *
 * <ul>
 *   <li>While they are {@linkplain CommitLatency#isFast fast}, an entry lingers only for
 *       {@linkplain BusySessions busy sessions}. If it has a command of another session, it follows
 *       the previous entry after a fraction of a commit.
 *   <li>While they take no longer than distance and disks explain, entries follow at an interval of
 *       at most {@link #STALL}.
 *   <li>If they are slower, as for lack of CPU time, two entries are in flight at a time, and their
 *       size grows with the commit latency.
 * </ul>
 *
 * <p>A full entry is sent immediately, so the queue never exceeds one entry. Failed attempts are
 * left to the clients to retry.
 */
public final class Combiner implements LeaseStore.Watcher {

  /**
   * The longest time that a single unanswered entry, or several that are on time, delay the next.
   */
  static final Duration STALL = Duration.ofMillis(20);

  /** The longest time that a backlog of unanswered entries, which may be lost, delays the next. */
  static final Duration BACKLOG_STALL = Duration.ofMillis(250);

  /** The entries per fast commit. More would only queue for the next sync. */
  private static final int OVERLAP = 4;

  /** The least interval between overlapping entries, each of which costs every member CPU time. */
  private static final Duration SPACING_MIN = Duration.ofMillis(1);

  /** This many unanswered entries are a backlog, even if they are on time. */
  static final int ON_TIME_MAX = 32;

  /** The maximum size of an entry's batches. A larger batch gets its own entry. */
  static final int BYTES_MAX = 256 << 10;

  /** The longest wait for the next batches of the clients that an entry has just served. */
  static final Duration LINGER_MAX = Duration.ofMillis(8);

  /** With fewer active clients than this, an entry never waits for their next batches. */
  private static final int LINGER_CLIENTS_MIN = 4;

  /**
   * An entry has one batch per session, so a second batch forces it out early. With this many
   * entries unanswered, that batch is rejected instead: one caller could otherwise flood the log.
   */
  static final int FORCED_ENTRIES_MAX = 8;

  private static final Duration DELAY_MAX = Duration.ofSeconds(1);

  private final Log log;
  private final BatchCodec codec;
  private final Supplier<Duration> commitTime;
  private final Ticker ticker;
  private final Timer timer;
  private final Object lock = new Object();

  @GuardedBy("lock")
  private Group queued = new Group();

  /** The number of the last entry sent. */
  @GuardedBy("lock")
  private long sent;

  /**
   * Entries up to this number no longer delay the next one: they or a later entry have completed,
   * or they went to a previous leader.
   */
  @GuardedBy("lock")
  private long settled;

  /** The send times of the latest entries, by their number modulo the length. */
  @GuardedBy("lock")
  private final long[] sendTimes = new long[ON_TIME_MAX];

  @GuardedBy("lock")
  private CommitLatency latency = new CommitLatency();

  @GuardedBy("lock")
  private final BusySessions busySessions = new BusySessions();

  /** The number of active batches for which the queued entry lingers. */
  @GuardedBy("lock")
  private int expected;

  @GuardedBy("lock")
  private long lingerEndNanos;

  @GuardedBy("lock")
  private Timer.@Nullable Cancellable wakeUp;

  @GuardedBy("lock")
  private long wakeUpNanos;

  /**
   * @param commitTime the longest that the network and the disks take for a commit. It must exclude
   *     queueing, or a slow log would get ever more entries
   */
  public Combiner(
      Log log, BatchCodec codec, Supplier<Duration> commitTime, Ticker ticker, Timer timer) {
    this.commitTime = commitTime;
    this.log = log;
    this.codec = codec;
    this.ticker = ticker;
    this.timer = timer;
  }

  /** Makes single attempts, which may never complete. */
  public interface Log {

    /** Whether the log accepts entries of format 3. */
    boolean isGateOpen();

    CompletionStage<BatchReply> propose(Batch batch, ByteString encoded, int attempt);

    /**
     * Proposes two or more batches as one entry.
     *
     * @param encoded the batches, joined by {@link CombinedCodec}
     * @return the replies that fit in the response, from the first on; none if the entry was not
     *     appended because of its contents
     */
    CompletionStage<List<BatchReply>> proposeAll(
        List<Batch> batches, ByteString encoded, int attempt);
  }

  private record Request(
      Batch batch, ByteString bytes, int attempt, CompletableFuture<BatchReply> reply) {

    SessionId session() {
      return batch.origin().orElseThrow().session();
    }
  }

  /** The requests of one entry. */
  private static final class Group {
    final Map<SessionId, Request> requests = new LinkedHashMap<>();
    long number;
    int commands;

    /** The streak of each session whose batch {@linkplain Combiner#isActive is active}. */
    final Map<SessionId, Integer> active = new HashMap<>();

    int busy;
    int bytes;
    int attempt;
    long dueNanos;
    long sentNanos;

    boolean hasRoomFor(Request request) {
      return requests.size() < CombinedCodec.BATCHES_MAX
          && commands + request.batch().commands().size() <= CombinedCodec.COMMANDS_MAX
          && bytes + request.bytes().size() <= BYTES_MAX
          && !requests.containsKey(request.session());
    }

    void add(Request request, long latestNanos, boolean isActive, int streak) {
      if (requests.isEmpty() || latestNanos - dueNanos < 0) {
        dueNanos = latestNanos;
      }
      if (requests.put(request.session(), request) == null) {
        commands += request.batch().commands().size();
        bytes += request.bytes().size();
        if (isActive) {
          active.put(request.session(), streak);
          busy += streak == BusySessions.STREAK ? 1 : 0;
        }
      }
      attempt = Math.max(attempt, request.attempt());
    }
  }

  /**
   * See {@link io.leasehold.store.protocol.LeaseStore#proposeCombined}. The delay is capped at a
   * second.
   */
  public CompletionStage<BatchReply> propose(Batch batch, int attempt, Duration maxDelay) {
    ByteString bytes = UnsafeByteOperations.unsafeWrap(codec.encode(batch));
    try {
      // Check that the batch can be decoded. A leader does not decode its own proposals, and an
      // unreadable entry stops its followers.
      var _ = codec.decode(bytes);
    } catch (MalformedBatchException e) {
      return CompletableFuture.failedFuture(
          new ProposeException("the batch was rejected: " + e.getMessage(), true, e));
    }
    if (bytes.size() > BYTES_MAX
        || !(CombinedCodec.isCombinable(batch) || (batch.closesSession() && log.isGateOpen()))) {
      return attempt(() -> log.propose(batch, bytes, attempt));
    }
    Request request = new Request(batch, bytes, attempt, new CompletableFuture<>());
    Duration delay = maxDelay.compareTo(DELAY_MAX) > 0 ? DELAY_MAX : maxDelay;
    Group full = null;
    Group due;
    synchronized (lock) {
      Request earlier = queued.requests.get(request.session());
      if (earlier != null && earlier.batch().equals(batch)) {
        // The earlier one has not been sent, so it serves as this attempt too.
        request = new Request(batch, bytes, attempt, earlier.reply());
      } else if (earlier != null && sent - settled >= FORCED_ENTRIES_MAX) {
        return CompletableFuture.failedFuture(
            new ProposeException("another batch of the session is queued: try again", true, null));
      } else if (!queued.hasRoomFor(request)) {
        full = take();
      }
      long now = ticker.nanos();
      long latest = now + (delay.isNegative() ? 0 : delay.toNanos());
      queued.add(
          request, latest, isActive(batch, delay), busySessions.streak(request.session(), now));
      due = takeIfDue();
    }
    send(full);
    send(due);
    return request.reply();
  }

  /**
   * Whether a caller may send its next batch as soon as this one is answered. None does after a
   * plain renewal, or after a close that may be delayed.
   */
  private static boolean isActive(Batch batch, Duration delay) {
    return !batch.commands().isEmpty() && !(batch.closesSession() && delay.isPositive());
  }

  /** Stops waiting for the entries that were sent to the previous leader. */
  @Override
  public void leaderChanged(Optional<String> leader) {
    synchronized (lock) {
      latency = new CommitLatency();
      if (leader.isPresent() && settled < sent) {
        settled = sent;
        // Send from the timer, because the caller may hold one of Ratis' locks.
        wakeWithin(0, ticker.nanos());
      }
    }
  }

  @Override
  public void applied(long index, List<Event> events) {}

  @Override
  public void replaced(long index) {}

  /** Takes the queued entry, or ensures a wake-up by the time it is due. */
  @GuardedBy("lock")
  private @Nullable Group takeIfDue() {
    if (queued.requests.isEmpty()) {
      return null;
    }
    long now = ticker.nanos();
    long wait = queued.dueNanos - now;
    if (sent > settled) {
      wait = Math.max(wait, sentNanos(sent) + spacingNanos(now) - now);
    }
    if (expected >= LINGER_CLIENTS_MIN && queued.active.size() < expected) {
      wait = Math.max(wait, lingerEndNanos - now);
    }
    if (wait <= 0) {
      return take();
    }
    wakeWithin(wait, now);
    return null;
  }

  /** Returns the least time between the last entry, which is unanswered, and the queued one. */
  @GuardedBy("lock")
  private long spacingNanos(long now) {
    if (hasBacklog(now)) {
      return BACKLOG_STALL.toNanos();
    }
    if (queued.active.size() > queued.busy
        && latency.isFast(now - sentNanos(settled + 1), commitTime.get())) {
      long spacing = Math.max(SPACING_MIN.toNanos(), latency.fastestNanos() / OVERLAP);
      return Math.min(spacing, STALL.toNanos());
    }
    return STALL.toNanos();
  }

  @GuardedBy("lock")
  private boolean hasBacklog(long now) {
    long oldest = sentNanos(settled + 1);
    // Entries in quick succession may have been lost together, so they count as one.
    return sent - settled >= ON_TIME_MAX
        || (sentNanos(sent) - oldest >= STALL.toNanos()
            && now - oldest >= commitTime.get().toNanos());
  }

  @GuardedBy("lock")
  private long sentNanos(long number) {
    return sendTimes[(int) (number % ON_TIME_MAX)];
  }

  /** An earlier wake-up is kept, so that a busy member does not set a timer for each entry. */
  @GuardedBy("lock")
  private void wakeWithin(long wait, long now) {
    long at = now + wait;
    if (wakeUp == null || at - wakeUpNanos < 0) {
      if (wakeUp != null) {
        wakeUp.cancel();
      }
      wakeUpNanos = at;
      wakeUp = timer.schedule(Duration.ofNanos(wait), () -> wake(at));
    }
  }

  @GuardedBy("lock")
  private Group take() {
    Group taken = queued;
    queued = new Group();
    expected = 0;
    taken.number = ++sent;
    taken.sentNanos = ticker.nanos();
    sendTimes[(int) (sent % ON_TIME_MAX)] = taken.sentNanos;
    return taken;
  }

  private void wake(long scheduledNanos) {
    Group due;
    synchronized (lock) {
      if (wakeUpNanos == scheduledNanos) {
        wakeUp = null;
      }
      due = takeIfDue();
    }
    send(due);
  }

  private void send(@Nullable Group group) {
    if (group == null) {
      return;
    }
    List<Request> requests = List.copyOf(group.requests.values());
    attempt(() -> proposeEntry(requests, group.attempt))
        .whenComplete((replies, failure) -> {
          send(completed(group, failure == null && !replies.isEmpty()));
          if (failure == null) {
            deliver(requests, replies);
          } else {
            requests.forEach(each -> each.reply().completeExceptionally(failure));
          }
        });
  }

  private CompletionStage<List<BatchReply>> proposeEntry(List<Request> requests, int attempt) {
    if (requests.size() == 1) {
      Request only = requests.getFirst();
      return log.propose(only.batch(), only.bytes(), attempt).thenApply(List::of);
    }
    return log.proposeAll(
        requests.stream().map(Request::batch).toList(),
        CombinedCodec.join(requests.stream().map(Request::bytes).toList()),
        attempt);
  }

  private @Nullable Group completed(Group group, boolean committed) {
    synchronized (lock) {
      long now = ticker.nanos();
      settled = Math.max(settled, group.number);
      if (committed) {
        latency.record(now - group.sentNanos);
        for (Map.Entry<SessionId, Integer> each : group.active.entrySet()) {
          busySessions.responded(each.getKey(), each.getValue(), now);
        }
      }
      if (group.number == sent) {
        // Busy clients would split into two groups that use alternate entries. A slow log lingers
        // for all clients, because it needs larger entries.
        int returning = latency.isFast(0, commitTime.get()) ? group.busy : group.active.size();
        expected = returning + queued.active.size();
        lingerEndNanos = now + Math.min(LINGER_MAX.toNanos(), now - sentNanos(sent));
      }
      return takeIfDue();
    }
  }

  private void deliver(List<Request> requests, List<BatchReply> replies) {
    for (int i = 0; i < requests.size(); i++) {
      if (i < replies.size()) {
        requests.get(i).reply().complete(replies.get(i));
      } else {
        sendAlone(requests.get(i), !replies.isEmpty());
      }
    }
  }

  /** If the batch has been applied, this duplicate only fetches its reply. */
  private void sendAlone(Request request, boolean applied) {
    attempt(() -> log.propose(request.batch(), request.bytes(), request.attempt()))
        .whenComplete((reply, failure) -> {
          if (failure == null) {
            request.reply().complete(reply);
          } else if (applied) {
            request
                .reply()
                .completeExceptionally(
                    new ProposeException(
                        "the reply could not be fetched: try again", false, failure));
          } else {
            request.reply().completeExceptionally(failure);
          }
        });
  }

  private static <T> CompletionStage<T> attempt(Supplier<CompletionStage<T>> call) {
    try {
      return call.get();
    } catch (RuntimeException e) {
      return CompletableFuture.failedFuture(e);
    }
  }
}
