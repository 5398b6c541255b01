package io.leasehold.internal.partition;

import java.util.HexFormat;
import java.util.OptionalInt;

/** The names and owners of a group's leases. They are a stored format. */
public final class LeaseNames {

  /** The length of the separator and the random part of a worker id. */
  public static final int SUFFIX_LENGTH = 13;

  private static final int DIGITS_MAX = 5;

  private final String prefix;
  private final String partitions;
  private final String workers;
  private final String failing;
  private final String present;

  public LeaseNames(String group) {
    this.prefix = group + "/";
    this.partitions = prefix + "partitions/";
    this.workers = prefix + "workers/";
    // These two prefixes must not be longer than the workers' prefix, from which the maximum length
    // of a group's name is derived.
    this.failing = prefix + "failing/";
    this.present = prefix + "present/";
  }

  /** Returns the owner of a worker's leases. The suffix separates workers with the same owner. */
  public static String workerId(String owner, long random) {
    return owner + "#" + HexFormat.of().toHexDigits(random, SUFFIX_LENGTH - 1);
  }

  public static String ownerOf(String workerId) {
    return workerId.substring(0, Math.max(0, workerId.length() - SUFFIX_LENGTH));
  }

  public String prefix() {
    return prefix;
  }

  String partitionPrefix() {
    return partitions;
  }

  public String workerPrefix() {
    return workers;
  }

  public String worker(String workerId) {
    return workers + workerId;
  }

  /** Returns the worker id in a registration's lease name, or an empty string for other names. */
  public String workerIn(String name) {
    return name.startsWith(workers) ? name.substring(workers.length()) : "";
  }

  /** Returns the lease that a worker holds while all its tasks fail. */
  public String failing(String workerId) {
    return failing + workerId;
  }

  /** Like {@link #workerIn}, for {@link #failing}. */
  public String failingIn(String name) {
    return name.startsWith(failing) ? name.substring(failing.length()) : "";
  }

  /**
   * Returns the lease with which a worker shows that it is alive. Its value is the id of the next
   * worker with the same owner.
   */
  public String present(String workerId) {
    return present + workerId;
  }

  /** Like {@link #workerIn}, for {@link #present}. */
  public String presentIn(String name) {
    return name.startsWith(present) ? name.substring(present.length()) : "";
  }

  public String partition(int number) {
    return partitions + number;
  }

  /** Returns the partition number in a name that {@link #partition} created; otherwise empty. */
  public OptionalInt partitionIn(String name) {
    int digits = name.length() - partitions.length();
    if (digits < 1 || digits > DIGITS_MAX || !name.startsWith(partitions)) {
      return OptionalInt.empty();
    }
    int number = 0;
    for (int i = partitions.length(); i < name.length(); i++) {
      int digit = name.charAt(i) - '0';
      if (digit < 0 || digit > 9 || (number == 0 && i > partitions.length())) {
        return OptionalInt.empty();
      }
      number = number * 10 + digit;
    }
    return OptionalInt.of(number);
  }
}
