package io.leasehold.bench.features;

import java.util.List;
import java.util.Locale;

/** A timed feature, with its usual size and the interfaces that offer it. */
public enum Feature {
  LOCKS(200, Via.EMBEDDED, Via.REMOTE, Via.HTTP),
  TIMED(200, Via.EMBEDDED, Via.REMOTE),
  QUEUE(30, Via.values()),
  SEMAPHORE(30, Via.EMBEDDED, Via.REMOTE, Via.COMMAND),
  READ_WRITE(30, Via.EMBEDDED, Via.REMOTE),
  WATCHES(100, Via.values()),
  BESIDE_WATCHES(1_000, Via.EMBEDDED, Via.REMOTE),
  PARTITIONS(100, Via.EMBEDDED, Via.REMOTE),
  JOBS(100, Via.EMBEDDED, Via.REMOTE, Via.COMMAND),
  CHECKPOINT_SAVES(200, Via.EMBEDDED, Via.REMOTE),
  CHECKPOINT_READS(200, Via.values()),
  LOOKUPS(200, Via.EMBEDDED, Via.REMOTE, Via.HTTP),
  // The same three, by one caller.
  SINGLE_SAVES(20, Via.EMBEDDED, Via.REMOTE),
  SINGLE_READS(20, Via.EMBEDDED, Via.REMOTE, Via.HTTP),
  SINGLE_LOOKUPS(20, Via.EMBEDDED, Via.REMOTE, Via.HTTP),
  JOB_LISTING(100, Via.EMBEDDED, Via.REMOTE, Via.COMMAND),
  // The size of the following is the number of leases in the store.
  LISTING(1_000, Via.values()),
  BACKUP(1_000, Via.values()),
  STATUS(1_000, Via.COMMAND),
  RUN(1_000, Via.COMMAND),
  START(1_000, Via.EMBEDDED, Via.COMMAND);

  /** The prefix of the leases that fill the store. */
  public static final String STOCK = "stock-";

  /** A member serves at most 32 event streams. */
  private static final int USUAL_STREAMS = 3;

  private final int usual;

  @SuppressWarnings("ImmutableEnumChecker") // List.of
  private final List<Via> interfaces;

  Feature(int usual, Via... interfaces) {
    this.usual = usual;
    this.interfaces = List.of(interfaces);
  }

  List<Via> interfaces() {
    return interfaces;
  }

  boolean needsStock() {
    return compareTo(LISTING) >= 0;
  }

  /** Whether the feature reads or writes checkpoints. */
  boolean needsRecords() {
    return compareTo(CHECKPOINT_SAVES) >= 0 && !needsStock();
  }

  /** Whether the feature reads one lease or checkpoint at a time. */
  public boolean isLookup() {
    return List.of(CHECKPOINT_READS, LOOKUPS, SINGLE_READS, SINGLE_LOOKUPS).contains(this);
  }

  /** Returns the number of concurrent callers of a save or lookup. */
  int callers() {
    return List.of(SINGLE_SAVES, SINGLE_READS, SINGLE_LOOKUPS).contains(this) ? 1 : Scope.CALLERS;
  }

  /** Whether one command does all the work, at any size. */
  boolean isOneCommand() {
    return this == JOB_LISTING || needsStock();
  }

  int size(Via via, boolean large) {
    int small = usual;
    if (via == Via.COMMAND && !isOneCommand()) {
      small = 1; // Each caller is a process.
    } else if (via == Via.HTTP && this == WATCHES) {
      small = USUAL_STREAMS;
    }
    // Watches of other names should cost a lock nothing, so they are compared with none.
    return large ? 10 * small : this == BESIDE_WATCHES ? 0 : small;
  }

  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }
}
