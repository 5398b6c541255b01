package io.leasehold.harness.chaos.workload;

import io.leasehold.internal.concurrent.Threads;
import io.leasehold.raft.RaftLeases;
import java.io.IOException;
import java.lang.reflect.Field;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.raftlog.RaftLogBase;

/**
 * Leaks a read hold on the lock of a member's Raft log. The next append then waits forever, and so
 * does every later reader, because the lock is fair. Uses reflection, so that the library needs no
 * API for this.
 */
final class LeakedLogLock {

  private LeakedLogLock() {}

  /** Returns without waiting for the hold, because a writer may have the lock. */
  static void plant(RaftLeases member) throws ReflectiveOperationException, IOException {
    RaftServer server = (RaftServer) field(field(field(member, "store"), "replica"), "server");
    RaftLogBase log =
        (RaftLogBase) server.getDivision(server.getGroupIds().iterator().next()).getRaftLog();
    Threads.daemon("log-locker", log::readLock).start();
  }

  private static Object field(Object owner, String name) throws ReflectiveOperationException {
    Field field = owner.getClass().getDeclaredField(name);
    field.setAccessible(true);
    return field.get(owner);
  }
}
