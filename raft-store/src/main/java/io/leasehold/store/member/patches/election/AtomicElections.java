package io.leasehold.store.member.patches.election;

import io.leasehold.store.member.patches.PrivateName;
import io.leasehold.store.member.patches.RatisInternals;
import io.leasehold.store.member.patches.RatisNames;
import java.io.IOException;
import java.lang.reflect.Field;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.ratis.metrics.Timekeeper;
import org.apache.ratis.server.RaftServer;
import org.jspecify.annotations.Nullable;

/**
 * Lets an election change the term, vote and role only while it is the server's current election,
 * and only under the server's monitor.
 *
 * <p>Ratis' election thread locks its own view of the server instead of the server. If the member
 * becomes a follower and then a candidate again, a thread that won the earlier election makes it
 * the leader of the later term without a vote. A late thread can also raise the term of a leader,
 * or overwrite a vote.
 *
 * <p>Ratis has no callback for the start of an election, but each election thread first starts a
 * timer. This class uses that call to replace the thread's view of the server.
 *
 * <p>That view also lets a requested election skip only its first pre-vote. A candidate that cannot
 * win would otherwise raise the term in every round, and so defeat each rival's campaign.
 */
public final class AtomicElections {

  private static final Set<PrivateName> CHANGES =
      Set.of(RatisNames.INIT_ELECTION, RatisNames.CHANGE_TO_LEADER, RatisNames.REJECTED);

  private final Object lock;
  private final AtomicReference<?> current;
  private final Field thread;
  private final Field view;

  private AtomicElections(RaftServer.Division division) throws ReflectiveOperationException {
    lock = RatisInternals.lock(division);
    current =
        (AtomicReference<?>) RatisNames.ROLE_ELECTION.get(RatisNames.SERVER_ROLE.get(division));
    thread = RatisNames.ELECTION_THREAD.asField();
    view = RatisNames.ELECTION_VIEW.asField();
  }

  /**
   * Guards the elections of a server that has not started one yet.
   *
   * @param onElection runs on each election thread when it begins
   */
  public static void install(RaftServer.Division division, Runnable onElection) throws IOException {
    try {
      AtomicElections elections = new AtomicElections(division);
      Object metrics = RatisNames.ELECTION_METRICS.get(division);
      Field field = RatisNames.ELECTION_TIMER.asField();
      Timekeeper timer = (Timekeeper) field.get(metrics);
      Timekeeper guarding =
          () -> {
            elections.guardThisThread();
            onElection.run();
            return timer.time();
          };
      field.set(metrics, guarding);
    } catch (ReflectiveOperationException e) {
      throw new IOException("cannot access Ratis' elections; use a supported version", e);
    }
  }

  private void guardThisThread() {
    synchronized (lock) {
      Object election = current.get();
      try {
        // An election that is no longer current has been closed, and does nothing.
        if (election != null && Thread.currentThread().equals(thread.get(election))) {
          view.set(election, guarded(election, view.get(election)));
        }
      } catch (IllegalAccessException e) {
        throw new IllegalStateException("cannot guard " + election, e);
      }
    }
  }

  private Object guarded(Object election, Object server) {
    return Proxy.newProxyInstance(
        view.getType().getClassLoader(),
        new Class<?>[] {view.getType()},
        (_, method, arguments) -> {
          if (RatisNames.ROUND_TIMEOUT.isNamed(method.getName())
              && RatisNames.SKIP_PRE_VOTE.failure().isEmpty()) {
            // A round has begun, on the election thread.
            RatisNames.SKIP_PRE_VOTE.set(election, false);
          }
          if (CHANGES.stream().noneMatch(change -> change.isNamed(method.getName()))) {
            return invoke(method, server, arguments);
          }
          synchronized (lock) {
            if (!election.equals(current.get())) {
              throw new IllegalStateException(election + " has been superseded");
            }
            return invoke(method, server, arguments);
          }
        });
  }

  private static @Nullable Object invoke(
      Method method, Object server, Object @Nullable [] arguments) throws Throwable {
    try {
      method.setAccessible(true);
      return method.invoke(server, arguments);
    } catch (InvocationTargetException e) {
      throw e.getTargetException();
    }
  }
}
