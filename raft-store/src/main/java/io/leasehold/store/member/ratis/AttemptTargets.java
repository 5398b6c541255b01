package io.leasehold.store.member.ratis;

import io.leasehold.store.core.Batch;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import org.apache.ratis.protocol.exceptions.NotLeaderException;

/**
 * Chooses the member for each attempt to commit a batch: the leader, then the others in turn.
 * Thread-safe.
 */
final class AttemptTargets {

  private static final int TRACKED_BATCHES_MAX = 1_024;

  private final Supplier<Optional<String>> knownLeader;
  private final Supplier<List<String>> others;

  /** The members already tried, for the most recently sent batches. */
  private final Map<Optional<Batch.Origin>, Set<String>> triedByBatch =
      new LinkedHashMap<>(16, 0.75f, true);

  /** A peer's leader hint, used unless {@link #knowsLeader}. */
  private Optional<String> suggestedLeader = Optional.empty();

  /**
   * The known leader, once it has responded that it does not lead. A blocked local server keeps
   * naming it. A follower's hint alone proves nothing, because that follower may be behind.
   */
  private Optional<String> deposedLeader = Optional.empty();

  record Target(String member, boolean believedLeader) {}

  AttemptTargets(Supplier<Optional<String>> knownLeader, Supplier<List<String>> others) {
    this.knownLeader = knownLeader;
    this.others = others;
  }

  /** Whether the local server names a leader, and that member has not denied it. */
  synchronized boolean knowsLeader() {
    Optional<String> known = knownLeader.get();
    return known.isPresent() && !known.equals(deposedLeader);
  }

  /** Returns empty if it is the leader's turn and none is known. */
  synchronized Optional<Target> choose(Optional<Batch.Origin> origin, int attempt) {
    Set<String> tried = triedByBatch.computeIfAbsent(origin, _ -> new HashSet<>());
    if (triedByBatch.size() > TRACKED_BATCHES_MAX) {
      triedByBatch.remove(triedByBatch.keySet().iterator().next());
    }
    if (attempt == 0) {
      tried.clear();
    }
    Optional<String> leader = knowsLeader() ? knownLeader.get() : suggestedLeader.or(knownLeader);
    boolean leaderIsNext = leader.isPresent() && tried.add(leader.get());
    if (!leaderIsNext && attempt > 0) {
      for (String other : others.get()) {
        if (tried.add(other)) {
          return Optional.of(new Target(other, false));
        }
      }
      tried.clear();
    }
    return leader.map(member -> new Target(member, true));
  }

  /**
   * Keeps a member's turn if it has rejected the attempt as the leader. A new leader does so until
   * it is ready, and a retry at its stalled predecessor would wait for a whole timeout.
   */
  synchronized void failed(Optional<Batch.Origin> origin, String member, Throwable cause) {
    Set<String> tried = triedByBatch.get(origin);
    if (tried != null && Refusal.isFromLeader(cause)) {
      tried.remove(member);
    }
    if (cause instanceof NotLeaderException && knownLeader.get().equals(Optional.of(member))) {
      deposedLeader = Optional.of(member);
    }
  }

  /** Corrects a deposed leader's hint, which no {@link #leaderChanged} may ever discard. */
  synchronized void committed(String member) {
    if (deposedLeader.isPresent()) {
      suggest(Optional.of(member));
    }
  }

  synchronized void suggest(Optional<String> leader) {
    suggestedLeader = leader;
    if (leader.equals(deposedLeader)) {
      deposedLeader = Optional.empty();
    }
  }

  synchronized void leaderChanged() {
    suggestedLeader = Optional.empty();
    deposedLeader = Optional.empty();
    triedByBatch.clear();
  }
}
