package io.leasehold.store.member.port.admission;

/**
 * A limit that all identities share, with two reserves on top: a tenth for applications, and then a
 * hundredth for admins.
 *
 * <p>The applications' reserve opens to identities that use less than half of the limit. That
 * threshold falls to zero as the reserve fills, so a second leak also leaves room for smaller
 * users.
 *
 * @param used the usage of all callers
 */
public record Capacity(int limit, int used) {

  private static final int RESERVE_MIN = 16;

  /** Returns the limit including both reserves. */
  public int ceiling() {
    return limit + reserve() + Math.max(RESERVE_MIN, limit / 100);
  }

  private int reserve() {
    return Math.max(RESERVE_MIN, limit / 10);
  }

  /**
   * Returns how much a caller may add; zero or negative if nothing.
   *
   * @param own the usage of the caller's identity
   */
  public int room(Rights caller, int own) {
    return switch (caller.reserve()) {
      case NONE -> limit - used;
      case APPLICATION -> Math.max(limit - used, roomInReserve(own));
      case ADMIN -> Math.max(limit - used, Math.min(ceiling() - used, half() - own));
      case TOOL -> ceiling() - used;
    };
  }

  /** Counts the n from 0 for which {@code (own + n) / half < (free - n) / reserve}. */
  private int roomInReserve(int own) {
    long free = (long) limit + reserve() - used;
    long slack = free * half() - (long) own * reserve();
    return (int) -Math.floorDiv(-slack, (long) half() + reserve());
  }

  private int half() {
    return (limit + 1) / 2;
  }
}
