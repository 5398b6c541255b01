package io.leasehold.store.member.patches;

import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ThreadPoolExecutor;
import org.apache.ratis.protocol.RaftGroupMemberId;
import org.apache.ratis.server.DivisionInfo;
import org.apache.ratis.util.JavaUtils;
import org.apache.ratis.util.LifeCycle;

/**
 * Checks that a running Raft server has the threads it needs. Confined to the supervisor's thread.
 *
 * <p>Ratis neither restarts these threads nor reports their end. An uncaught exception handler
 * would not be enough: some return normally when interrupted, and the log worker's failure is
 * stored in a future that is never read. They are found by name, which starts with the member id.
 */
public final class RatisThreads {

  /**
   * The number of consecutive checks that must miss a thread, since threads are briefly absent
   * while Ratis replaces them. Unlike a timeout, a count is unaffected by JVM pauses.
   */
  private static final int MISSES_MAX = 6;

  /** A starting server reports that it runs before it has started all of its threads. */
  private static final int MISSES_AT_START_MAX = 120;

  static final String CACHE_EVICTION = "-cacheEviction";
  private static final String LOG_WORKER = "-SegmentedRaftLogWorker";
  private static final List<String> PERMANENT =
      List.of(LOG_WORKER, "-StateMachineUpdater", CACHE_EVICTION);
  private static final List<String> OF_ROLES =
      List.of("-FollowerState", "-LeaderElection", "-LeaderStateImpl");

  private final ServerView local;
  private int missesLeft = MISSES_AT_START_MAX;

  /** The threads found by the last search. While all are running, a check needs no new search. */
  private Thread[] found = {};

  /** The result of {@link #needed} for that search, or 0 if a thread was missing. */
  private int foundFor;

  public RatisThreads(ServerView local) {
    this.local = local;
  }

  /** Throws {@link IllegalStateException} if a thread was missing in several checks in a row. */
  public void check() {
    if (!local.isBound() || !local.isAlive()) {
      return;
    }
    int needed = needed();
    if (needed == foundFor && allRun(found)) {
      return;
    }
    RaftGroupMemberId member = local.division().getMemberId();
    found = of(member).toArray(Thread[]::new);
    List<String> running = running(List.of(found));
    Optional<String> missing = missing(member, running);
    foundFor = missing.isEmpty() && hasRoleThread(running) && needed == needed() ? needed : 0;
    if (missing.isEmpty()) {
      missesLeft = MISSES_MAX;
    } else if (--missesLeft <= 0) {
      throw new IllegalStateException("Ratis thread " + missing.get() + " has ended");
    }
  }

  /** Returns the number of threads that the current role needs. */
  private int needed() {
    DivisionInfo info = local.division().getInfo();
    long[] followers = info.isLeaderReady() ? info.getFollowerMatchIndices() : null;
    return 1 + (followers == null ? 0 : followers.length);
  }

  private static boolean allRun(Thread[] threads) {
    for (Thread thread : threads) {
      if (!thread.isAlive() || hasLeftLogLoop(thread)) {
        return false;
      }
    }
    return true;
  }

  private Optional<String> missing(RaftGroupMemberId member, List<String> running) {
    for (String name : PERMANENT) {
      if (count(running, name) == 0) {
        return Optional.of(member + name);
      }
    }
    DivisionInfo info = local.division().getInfo();
    // A node that waits to be added is still STARTING, and has no role thread.
    if (info.getLifeCycleState() == LifeCycle.State.RUNNING
        && !hasRoleThread(running)
        && !hasRoleThreadAfterRoleChange(member)) {
      return Optional.of("for the role " + info.getCurrentRole());
    }
    long[] followers = info.isLeaderReady() ? info.getFollowerMatchIndices() : null;
    return followers != null && count(running, "-LogAppenderDaemon") < followers.length
        ? Optional.of("LogAppenderDaemon")
        : Optional.empty();
  }

  /**
   * A role change holds the server's lock from ending one thread to starting the next. It logs and
   * calls watchers in between, which can block for any length of time.
   */
  private boolean hasRoleThreadAfterRoleChange(RaftGroupMemberId member) {
    synchronized (RatisInternals.lock(local.division())) {
      return hasRoleThread(running(of(member)));
    }
  }

  private static boolean hasRoleThread(List<String> running) {
    return OF_ROLES.stream().anyMatch(name -> count(running, name) > 0);
  }

  private static List<String> running(List<Thread> threads) {
    return threads.stream().filter(thread -> !hasLeftLogLoop(thread)).map(Thread::getName).toList();
  }

  private static long count(List<String> names, String part) {
    return names.stream().filter(name -> name.contains(part)).count();
  }

  /** The log worker's loop is one task of an executor, whose thread outlives it. */
  private static boolean hasLeftLogLoop(Thread thread) {
    return thread.getName().endsWith(LOG_WORKER)
        && thread.getState() == Thread.State.WAITING
        && Arrays.stream(thread.getStackTrace())
            .anyMatch(frame ->
                frame.getClassName().equals(ThreadPoolExecutor.class.getName())
                    && frame.getMethodName().equals("getTask"));
  }

  /** Returns the live threads that Ratis has named after a member. */
  public static List<Thread> of(RaftGroupMemberId member) {
    ThreadGroup root = JavaUtils.getRootThreadGroup();
    Thread[] threads = new Thread[2 * root.activeCount()];
    String prefix = member + "-";
    return Arrays.stream(threads, 0, root.enumerate(threads))
        .filter(thread -> thread.getName().startsWith(prefix))
        .toList();
  }
}
