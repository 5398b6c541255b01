package io.leasehold.harness.check.history;

import java.util.Arrays;
import java.util.Optional;

/**
 * A way in which the workload uses a recipe. Each grant is recorded as a {@link HistoryEvent.Task}
 * whose handle has one of these lease names. The names and counts are part of the history format.
 */
public enum Recipe {
  /** The task of one partition of {@code Partitions}. */
  PARTITION("partition"),
  /** One permit of a {@code LeaseSemaphore}. */
  PERMIT("permit"),
  /** A reader of a {@code ReadWriteLease}. */
  READER("reader"),
  /** A writer of the same {@code ReadWriteLease}. */
  WRITER("writer"),
  /** One name of a scope from {@code LeaseScope.acquireAll}. */
  SCOPE("scope");

  /** The prefix of all recipes' lease names, in the store and in a history. */
  public static final String PREFIX = "recipes/";

  /** The number of partitions, which the default five processes cannot share equally. */
  public static final int PARTITIONS = 12;

  /** The number of the semaphore's permits. */
  public static final int PERMITS = 2;

  private final String word;

  Recipe(String word) {
    this.word = word;
  }

  /** Returns the recipe that a lease name in a history belongs to, if any. */
  public static Optional<Recipe> of(String lease) {
    return Arrays.stream(values()).filter(recipe -> lease.startsWith(recipe.prefix())).findFirst();
  }

  /**
   * Returns the lease name for the given index of a partition, permit or scope name. Pass 0 for
   * readers and writers.
   */
  public String lease(int number) {
    return prefix() + number;
  }

  /** Returns the noun for messages. */
  public String word() {
    return word;
  }

  private String prefix() {
    return PREFIX + word + "/";
  }
}
