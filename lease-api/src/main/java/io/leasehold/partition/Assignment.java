package io.leasehold.partition;

import io.leasehold.internal.partition.Registration;

/**
 * Computes the worker that should hold each partition. Workers are identified by their rank, which
 * is their position in {@link GroupView#ranked}.
 *
 * <p>Each worker keeps its lowest-numbered partitions up to its quota. The rest are assigned in
 * ascending blocks to the workers that are below their quota. Carrying out a move does not change
 * the result, so workers agree even if they have seen different parts of a rebalance. Changing
 * these rules requires a new {@link Registration#VERSION}.
 */
final class Assignment {

  static final int NOBODY = -1;

  private Assignment() {}

  /**
   * Returns the rank for each partition, or {@link #NOBODY} if the caps leave no room for it.
   *
   * @param holders the rank of each partition's holder, or {@link #NOBODY}
   * @param caps the most partitions that each rank may hold
   */
  static int[] plan(int[] holders, int[] caps) {
    int[] room = quotas(holders.length, caps);
    int[] plan = new int[holders.length];
    for (int partition = 0; partition < plan.length; partition++) {
      int holder = holders[partition];
      boolean kept = holder != NOBODY && room[holder] > 0;
      plan[partition] = kept ? holder : NOBODY;
      if (kept) {
        room[holder]--;
      }
    }
    int partition = 0;
    for (int rank = 0; rank < room.length; rank++) {
      for (; room[rank] > 0; partition++) {
        if (plan[partition] == NOBODY) {
          plan[partition] = rank;
          room[rank]--;
        }
      }
    }
    return plan;
  }

  /**
   * Returns the number of partitions for each rank: an equal number as far as the caps allow, with
   * the remainder going to the first ranks.
   */
  private static int[] quotas(int count, int[] caps) {
    int level = 0;
    for (int step = Integer.highestOneBit(count); step > 0; step /= 2) {
      if (total(caps, level + step) <= count) {
        level += step;
      }
    }
    int[] quotas = new int[caps.length];
    int remainder = count - total(caps, level);
    for (int rank = 0; rank < caps.length; rank++) {
      quotas[rank] = Math.min(caps[rank], level);
      if (caps[rank] > level && remainder > 0) {
        quotas[rank]++;
        remainder--;
      }
    }
    return quotas;
  }

  private static int total(int[] caps, int level) {
    int total = 0;
    for (int cap : caps) {
      total += Math.min(cap, level);
    }
    return total;
  }
}
