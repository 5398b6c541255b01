package io.leasehold.store.protocol;

import io.leasehold.store.core.Batch;
import io.leasehold.store.core.Command;
import io.leasehold.store.protocol.codec.CombinedCodec;
import java.time.Duration;

/**
 * The estimated cost of a request. Renewals, single releases and probes have none.
 *
 * @param units one for each command of a batch, and in proportion for other work
 */
public record Work(Kind kind, int units) {

  /** The units that a port admits at once by default. */
  public static final int DEFAULT_BUDGET = 4_096;

  /** An acquire or a revocation over HTTP. */
  public static final Work CALL = new Work(Kind.CALLS, 16);

  /** A read of one lease over HTTP. */
  public static final Work READ = new Work(Kind.READS, 16);

  public static final Work ADMINISTRATION = new Work(Kind.ADMINISTRATION, 256);

  public static final Work TOLERANCE_CHECK = new Work(Kind.TOLERANCE_CHECKS, 256);

  public static final Work DIGEST = new Work(Kind.DIGESTS, 4_096);

  public static final Work SNAPSHOT = new Work(Kind.SNAPSHOTS, 4_096);

  public static final Work SCRAPE = new Work(Kind.SCRAPES, 4_096);

  /** The most commands in an {@linkplain #isExempt exempt} batch. */
  public static final int EXEMPT_COMMANDS_MAX = 4;

  private static final int ENTRY_UNITS = 128;
  private static final int ROWS_PER_UNIT = 4;

  /**
   * Each kind has a budget of its own, so that slow requests cannot crowd out quick ones. Reads may
   * need no token, so they never share a kind with changes.
   */
  public enum Kind {
    /**
     * A session's commands, sent together. A batch also renews the session, so it must not wait
     * long: the client sends a renewal without the commands only after a rejection.
     */
    BATCHES("batches", 250),
    ENTRIES("closes and reconciliations of sessions", 500),
    CALLS("acquires and revocations", 2_000),
    READS("reads", 2_000),
    LISTINGS("listings", 2_000),
    SCRAPES("requests for metrics", 2_000),
    ADMINISTRATION("administrative requests", 2_000),
    TOLERANCE_CHECKS("checks of the failure tolerance", 2_000),
    DIGESTS("digests", 10_000),
    SNAPSHOTS("snapshots", 10_000),
    OPEN_READS(READS),
    OPEN_LISTINGS(LISTINGS),
    OPEN_TOLERANCE_CHECKS(TOLERANCE_CHECKS),
    OPEN_DIGESTS(DIGESTS);

    public final String plural;
    public final Duration waitMax;

    Kind(String plural, long waitMillis) {
      this.plural = plural;
      this.waitMax = Duration.ofMillis(waitMillis);
    }

    Kind(Kind withToken) {
      this(withToken.plural, withToken.waitMax.toMillis());
    }
  }

  /** Returns this work for an HTTP caller without a token, whose reads have separate budgets. */
  public Work open() {
    return switch (kind) {
      case READS -> new Work(Kind.OPEN_READS, units);
      case LISTINGS -> new Work(Kind.OPEN_LISTINGS, units);
      case TOLERANCE_CHECKS -> new Work(Kind.OPEN_TOLERANCE_CHECKS, units);
      case DIGESTS -> new Work(Kind.OPEN_DIGESTS, units);
      default -> this;
    };
  }

  /**
   * Whether a batch costs hardly more than a renewal, and adds no lease. A confirm is a timed
   * lease's renewal, or the barrier of a read or of a change of member.
   */
  public static boolean isExempt(Batch batch) {
    return batch.commands().size() <= EXEMPT_COMMANDS_MAX
        && batch.commands().stream()
            .allMatch(each -> each instanceof Command.Confirm || each instanceof Command.Release);
  }

  public static Work of(Batch batch) {
    return CombinedCodec.isCombinable(batch)
        ? new Work(Kind.BATCHES, 1 + batch.commands().size())
        : new Work(Kind.ENTRIES, ENTRY_UNITS + batch.commands().size());
  }

  /** Returns the cost of listing up to {@code limit} of a store's leases. */
  public static Work listing(int limit, long leases) {
    long rows = Math.max(0, Math.min(limit, leases));
    return new Work(Kind.LISTINGS, READ.units + (int) (rows / ROWS_PER_UNIT));
  }
}
