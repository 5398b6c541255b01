package io.leasehold.store.member.expiry;

import io.leasehold.store.core.Batch;
import io.leasehold.store.core.BatchReply;
import io.leasehold.store.core.Change;
import io.leasehold.store.core.Command;
import io.leasehold.store.core.ExpiryView;
import io.leasehold.store.member.ratis.LeaderClock;
import io.leasehold.time.Ticker;
import io.leasehold.time.Timer;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/** The production leader clock and expiry proposer, wired to a simulated member. */
public final class LeaderDuties {

  private final LeaderClock clock;
  private final ExpiryProposer expiry;

  /**
   * Connects the clock and the proposer to a member.
   *
   * @param term the member's current term
   * @param ready whether the member is the leader and has applied all entries of earlier terms
   * @param appliedLeaseTime the lease time of the applied state
   * @param ticker the member's monotonic clock
   * @param propose submits a batch to the member itself
   */
  public LeaderDuties(
      LongSupplier term,
      BooleanSupplier ready,
      LongSupplier appliedLeaseTime,
      Ticker ticker,
      Timer timer,
      Supplier<ExpiryView> table,
      Function<Batch, CompletableFuture<BatchReply>> propose) {
    clock = new LeaderClock(new MemberLeadership(term, ready), appliedLeaseTime, ticker);
    expiry = new ExpiryProposer(clock, query -> queryTable(table, query), propose, timer);
  }

  private static List<Command> queryTable(
      Supplier<ExpiryView> table, Function<ExpiryView, List<Command>> query) {
    return query.apply(table.get());
  }

  /** A clock reading, and the only term in which it is valid. */
  public record Reading(long nanos, long term) {}

  /** Reads the clock, or returns empty if this member is not a ready leader. */
  public Optional<Reading> read() {
    try {
      LeaderClock.Reading reading = clock.read();
      return Optional.of(new Reading(reading.nanos(), reading.term()));
    } catch (LeaderClock.NotLeadingException _) {
      return Optional.empty();
    }
  }

  /** Runs the clock's periodic update. */
  public void tick() {
    var _ = clock.tick();
  }

  /** Starts proposing expiries, once the leader is ready. */
  public void lead(ExpiryView view) {
    expiry.lead(view);
  }

  /** Stops proposing expiries, after the leader has stepped down. */
  public void follow() {
    expiry.follow();
  }

  /** Passes the changes of an applied entry to the expiry proposer. */
  public void applied(List<Change> changes) {
    expiry.applied(changes);
  }

  private record MemberLeadership(LongSupplier ofTerm, BooleanSupplier ready)
      implements LeaderClock.Leadership {

    @Override
    public long term() {
      return ofTerm.getAsLong();
    }

    @Override
    public boolean isReady() {
      return ready.getAsBoolean();
    }
  }
}
