package io.leasehold.store.core;

import static java.util.Objects.requireNonNull;

import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The commands of one session that share a log entry. Every applied batch renews its session, even
 * an empty one.
 *
 * <p>Batches are numbered within a session, and the store keeps the last number and its reply. A
 * batch can therefore be retried through any member and takes effect at most once (Ongaro's thesis,
 * section 6.3, with one outstanding request per client). This does not rely on Ratis' in-memory
 * retry cache.
 *
 * @param origin the sender; empty for the leader's own batches, which only expire claims and
 *     sessions, or open the gate
 * @param commands the commands, in execution order
 */
public record Batch(Optional<Origin> origin, List<Command> commands) {

  public Batch {
    requireNonNull(origin, "origin");
    commands = List.copyOf(commands);
  }

  /** Creates a session's batch. */
  public static Batch of(SessionId session, long sequence, List<Command> commands) {
    return new Batch(Optional.of(new Origin(session, sequence)), commands);
  }

  /** Creates a leader's expiry batch. */
  public static Batch ofStore(List<Command> commands) {
    return new Batch(Optional.empty(), commands);
  }

  /**
   * Identifies a session's batch.
   *
   * @param sequence increases within the session. The opening batch has 1; later batches continue
   *     from the log index at which it was applied. If a delayed duplicate reopens the session,
   *     duplicates of its other batches are therefore still rejected
   */
  public record Origin(SessionId session, long sequence) {
    public Origin {
      requireNonNull(session, "session");
      if (sequence < 1) {
        throw new IllegalArgumentException("sequence must be positive: " + sequence);
      }
    }

    // Explicit for the same reason as in SessionId.

    @Override
    public boolean equals(@Nullable Object other) {
      return other instanceof Origin origin
          && sequence == origin.sequence
          && session.equals(origin.session);
    }

    @Override
    public int hashCode() {
      return 31 * session.hashCode() + Long.hashCode(sequence);
    }
  }

  /** Whether this batch of a session does nothing but close it. */
  public boolean closesSession() {
    return origin.isPresent() && commands.equals(List.of(new Command.CloseSession()));
  }

  boolean abandonsSession() {
    return commands.size() == 1 && commands.getFirst() instanceof Command.AbandonSession;
  }

  boolean opensSession() {
    return commands.size() == 1 && commands.getFirst() instanceof Command.OpenSession;
  }
}
