package io.leasehold.store.member.ratis;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.leasehold.store.protocol.ProposeException;
import io.leasehold.time.Ticker;
import io.leasehold.time.Timer;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * Finds an index at which a read is linearizable, without a log entry (correctness.md, P19).
 * Thread-safe; stages complete outside the lock.
 *
 * <p>The leader's commit index is such an index if a quorum is still in the leader's term after the
 * read began. The leader asks the other voters for their terms. Any other member asks the leader,
 * and includes its own term, which completes the quorum of three voters. Either is one
 * <i>round</i>. Reads that begin during a round share the next one.
 *
 * <p>Nothing is retried, because a client can commit a barrier instead.
 */
public final class ReadIndex {

  /** The longest round. */
  public static final Duration TIMEOUT = Duration.ofMillis(400);

  /** How long a voter is skipped, unless it confirms the last request. */
  static final Duration VOTER_PAUSE = Duration.ofSeconds(1);

  private final String self;
  private final Group group;
  private final Ticker ticker;
  private final Timer timer;
  private final Map<String, Long> askedNanos = new ConcurrentHashMap<>();
  private final Object lock = new Object();

  @GuardedBy("lock")
  private boolean inRound;

  @GuardedBy("lock")
  private @Nullable CompletableFuture<Commit> nextRound;

  /** A leader's commit index and lease time. */
  public record Commit(long term, long index, long leaseTimeNanos) {}

  /**
   * A leader's state within one term.
   *
   * @param voters the peer ids in its latest configuration
   */
  public record Lead(Commit commit, Set<String> voters) {

    /** Returns how many more voters than these a quorum needs. */
    int missingBeside(List<String> peers) {
      return voters.size() / 2 + 1 - (int) voters.stream().filter(peers::contains).count();
    }
  }

  /** The local server and the requests to its peers. No method blocks. */
  public interface Group {

    long term();

    /**
     * Returns the current state if this member leads, has applied an entry of its term, and is not
     * in a joint configuration.
     */
    Optional<Lead> lead();

    /** Asks the member with exactly this peer id for its current term. */
    CompletionStage<Long> askTerm(String voter);

    /** Calls {@link #confirmFor} on another member that is believed to lead. */
    CompletionStage<Commit> askLeader(long ownTerm);
  }

  /**
   * @param self this member's peer id
   */
  public ReadIndex(String self, Group group, Ticker ticker, Timer timer) {
    this.self = self;
    this.group = group;
    this.ticker = ticker;
    this.timer = timer;
  }

  /** Returns a commit that includes every entry that was committed before this call. */
  public CompletionStage<Commit> confirm() {
    CompletableFuture<Commit> round;
    synchronized (lock) {
      if (inRound) {
        nextRound = nextRound == null ? new CompletableFuture<>() : nextRound;
        return nextRound;
      }
      inRound = true;
      round = new CompletableFuture<>();
    }
    run(round);
    return round;
  }

  /**
   * Like {@link #confirm}, for another member's reads.
   *
   * @param term that member's term after those reads began
   */
  public CompletionStage<Commit> confirmFor(String peer, long term) {
    Lead lead = group.lead().orElse(null);
    if (lead == null) {
      return CompletableFuture.failedFuture(failure("this member does not lead"));
    }
    return term == lead.commit().term() && lead.missingBeside(List.of(self, peer)) <= 0
        ? CompletableFuture.completedFuture(lead.commit())
        : confirm();
  }

  /** A loop runs the rounds that end immediately, as all do with one voter. */
  private void run(CompletableFuture<Commit> first) {
    for (CompletableFuture<Commit> round = first; round != null; round = takeNext()) {
      CompletableFuture<Commit> waiting = round;
      CompletableFuture<Commit> asked =
          CompletableFuture.completedFuture(group).thenCompose(_ -> ask());
      if (!asked.isDone()) {
        Timer.Cancellable limit =
            timer.schedule(TIMEOUT, () -> asked.completeExceptionally(failure("no response")));
        var _ =
            asked.whenComplete((_, _) -> {
              limit.cancel();
              CompletableFuture<Commit> next = takeNext();
              if (next != null) {
                run(next);
              }
              relay(asked, waiting);
            });
        return;
      }
      relay(asked, waiting);
    }
  }

  private static void relay(CompletableFuture<Commit> ended, CompletableFuture<Commit> round) {
    var _ =
        ended.handle((commit, failure) ->
            failure == null ? round.complete(commit) : round.completeExceptionally(failure));
  }

  private @Nullable CompletableFuture<Commit> takeNext() {
    synchronized (lock) {
      CompletableFuture<Commit> next = nextRound;
      nextRound = null;
      inRound = next != null;
      return next;
    }
  }

  private CompletionStage<Commit> ask() {
    return group.lead().map(this::askVoters).orElseGet(() -> group.askLeader(group.term()));
  }

  private CompletionStage<Commit> askVoters(Lead lead) {
    int needed = lead.missingBeside(List.of(self));
    if (needed <= 0) {
      return CompletableFuture.completedFuture(lead.commit());
    }
    long nowNanos = ticker.nanos();
    askedNanos.values().removeIf(nanos -> nowNanos - nanos >= VOTER_PAUSE.toNanos());
    List<String> voters =
        lead.voters().stream()
            .sorted()
            .filter(voter -> !voter.equals(self) && !askedNanos.containsKey(voter))
            .toList();
    if (voters.size() < needed) {
      return CompletableFuture.failedFuture(failure("too few voters respond"));
    }
    CompletableFuture<Commit> result = new CompletableFuture<>();
    AtomicInteger missing = new AtomicInteger(needed);
    AtomicInteger spare = new AtomicInteger(voters.size() - needed);
    for (String voter : voters) {
      askedNanos.put(voter, nowNanos);
      var _ =
          group
              .askTerm(voter)
              .whenComplete((term, failure) -> {
                if (failure == null && term == lead.commit().term()) {
                  askedNanos.remove(voter);
                  if (missing.decrementAndGet() == 0) {
                    result.complete(lead.commit());
                  }
                } else if (spare.decrementAndGet() < 0) {
                  result.completeExceptionally(failure("no quorum confirms this leader"));
                }
              });
    }
    return result;
  }

  static ProposeException failure(String why) {
    return new ProposeException("the read is not confirmed: " + why, true, null);
  }
}
