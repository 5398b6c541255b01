package io.leasehold.internal.concurrent;

/**
 * Tests the caller's free stack before it changes state that other threads share.
 *
 * <p>A {@link StackOverflowError} can interrupt any call. Within {@code ReentrantLock.lock} the JVM
 * throws it after the lock was taken (JEP 270), so an application's runaway recursion could lock a
 * timer or a thread pool permanently. The sizes are minimums; a check needs about twice as much to
 * pass, and four times while it is interpreted.
 *
 * <p>There are two checks: 3 KB for a call to an executor, and 16 KB for running a strand's tasks.
 * The smaller cannot replace the larger. For example, a caller with 4 KB left would enter an idle
 * strand, and run a task that schedules a timeout. The timer's own check would then throw within
 * that task, which stops the whole client.
 */
public final class StackRoom {

  /** Half a frame, in case the compiler inlines one level of the recursion. */
  private static final int BYTES_PER_CALL = 64 * Long.BYTES;

  private static final int EXECUTOR_BYTES = 3 * 1024;
  private static final int TASK_BYTES = 16 * 1024;

  /** Volatile, so that the compiler must keep each value that it read on the stack. */
  @SuppressWarnings("UnusedVariable") // only the reads matter
  private static volatile long v;

  private StackRoom() {}

  /**
   * Checks that there is room for a call to one of the JDK's executors.
   *
   * @throws StackOverflowError if there is none
   */
  public static void requireForExecutor() {
    var _ = descend(EXECUTOR_BYTES);
  }

  /** Returns whether there is room for the tasks of a lease client. */
  static boolean sufficesForTasks() {
    try {
      var _ = descend(TASK_BYTES);
      return true;
    } catch (StackOverflowError full) {
      return false;
    }
  }

  /**
   * Takes at least this much stack, without writing to most of it. All calls of a method have the
   * same frame size, so only the deepest needs to hold the 128 values that make the frame large.
   * They also make this method too long to be inlined by default.
   */
  static long descend(int bytes) {
    if (bytes <= 0) {
      return 0;
    }
    if (bytes > BYTES_PER_CALL) {
      return descend(bytes - BYTES_PER_CALL) + 1;
    }
    long a0 = v, a1 = v, a2 = v, a3 = v, a4 = v, a5 = v, a6 = v, a7 = v;
    long b0 = v, b1 = v, b2 = v, b3 = v, b4 = v, b5 = v, b6 = v, b7 = v;
    long c0 = v, c1 = v, c2 = v, c3 = v, c4 = v, c5 = v, c6 = v, c7 = v;
    long d0 = v, d1 = v, d2 = v, d3 = v, d4 = v, d5 = v, d6 = v, d7 = v;
    long e0 = v, e1 = v, e2 = v, e3 = v, e4 = v, e5 = v, e6 = v, e7 = v;
    long f0 = v, f1 = v, f2 = v, f3 = v, f4 = v, f5 = v, f6 = v, f7 = v;
    long g0 = v, g1 = v, g2 = v, g3 = v, g4 = v, g5 = v, g6 = v, g7 = v;
    long h0 = v, h1 = v, h2 = v, h3 = v, h4 = v, h5 = v, h6 = v, h7 = v;
    long i0 = v, i1 = v, i2 = v, i3 = v, i4 = v, i5 = v, i6 = v, i7 = v;
    long j0 = v, j1 = v, j2 = v, j3 = v, j4 = v, j5 = v, j6 = v, j7 = v;
    long k0 = v, k1 = v, k2 = v, k3 = v, k4 = v, k5 = v, k6 = v, k7 = v;
    long l0 = v, l1 = v, l2 = v, l3 = v, l4 = v, l5 = v, l6 = v, l7 = v;
    long m0 = v, m1 = v, m2 = v, m3 = v, m4 = v, m5 = v, m6 = v, m7 = v;
    long n0 = v, n1 = v, n2 = v, n3 = v, n4 = v, n5 = v, n6 = v, n7 = v;
    long o0 = v, o1 = v, o2 = v, o3 = v, o4 = v, o5 = v, o6 = v, o7 = v;
    long p0 = v, p1 = v, p2 = v, p3 = v, p4 = v, p5 = v, p6 = v, p7 = v;
    long result = descend(0);
    result = mix(result, a0, a1, a2, a3, a4, a5, a6, a7);
    result = mix(result, b0, b1, b2, b3, b4, b5, b6, b7);
    result = mix(result, c0, c1, c2, c3, c4, c5, c6, c7);
    result = mix(result, d0, d1, d2, d3, d4, d5, d6, d7);
    result = mix(result, e0, e1, e2, e3, e4, e5, e6, e7);
    result = mix(result, f0, f1, f2, f3, f4, f5, f6, f7);
    result = mix(result, g0, g1, g2, g3, g4, g5, g6, g7);
    result = mix(result, h0, h1, h2, h3, h4, h5, h6, h7);
    result = mix(result, i0, i1, i2, i3, i4, i5, i6, i7);
    result = mix(result, j0, j1, j2, j3, j4, j5, j6, j7);
    result = mix(result, k0, k1, k2, k3, k4, k5, k6, k7);
    result = mix(result, l0, l1, l2, l3, l4, l5, l6, l7);
    result = mix(result, m0, m1, m2, m3, m4, m5, m6, m7);
    result = mix(result, n0, n1, n2, n3, n4, n5, n6, n7);
    result = mix(result, o0, o1, o2, o3, o4, o5, o6, o7);
    return mix(result, p0, p1, p2, p3, p4, p5, p6, p7);
  }

  /** Each operation needs the previous one's result, so that none can precede the recursion. */
  private static long mix(
      long first, long a, long b, long c, long d, long e, long f, long g, long h) {
    return a ^ (b + (c ^ (d + (e ^ (f + (g ^ (h + first)))))));
  }
}
