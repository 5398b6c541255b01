package io.leasehold.store.workaround;

import java.lang.reflect.Method;
import java.util.List;
import java.util.Map;
import org.apache.ratis.server.RaftConfiguration;
import org.apache.ratis.server.RaftServer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps a follower's membership when entries are sent twice. Ratis forgets every configuration from
 * a request's first entry on, even if the log keeps its later entries. The follower would use an
 * outdated membership until the next change or election.
 */
public final class RepeatedAppends {

  private static final Logger LOG = LoggerFactory.getLogger(RepeatedAppends.class);

  private RepeatedAppends() {}

  /**
   * Runs an append that truncates nothing. Call it under the server's monitor.
   *
   * @param lastIndex the request's last entry
   */
  public static void keepingConfigurations(
      RaftServer.Division division, long lastIndex, Runnable append) {
    Runnable restore =
        division.getRaftConf().getLogEntryIndex() > lastIndex
            ? save(division, lastIndex)
            : () -> {};
    try {
      append.run();
    } finally {
      restore.run();
    }
  }

  private static Runnable save(RaftServer.Division division, long after) {
    try {
      Object manager =
          RatisInternals.field(RatisInternals.field(division, "state"), "configurationManager");
      Method add =
          manager.getClass().getDeclaredMethod("addConfiguration", RaftConfiguration.class);
      add.setAccessible(true);
      long next = division.getRaftLog().getNextIndex();
      List<RaftConfiguration> later;
      synchronized (manager) {
        later =
            ((Map<?, ?>) RatisInternals.field(manager, "configurations"))
                .values().stream()
                    .map(RaftConfiguration.class::cast)
                    .filter(
                        each -> each.getLogEntryIndex() > after && each.getLogEntryIndex() < next)
                    .toList();
      }
      return () -> later.forEach(each -> restore(add, manager, each));
    } catch (ReflectiveOperationException | IllegalStateException e) {
      LOG.debug("Cannot read the configurations; the log may be closed", e);
      return () -> {};
    }
  }

  private static void restore(Method add, Object manager, RaftConfiguration configuration) {
    try {
      add.invoke(manager, configuration);
    } catch (ReflectiveOperationException e) {
      LOG.warn("Cannot restore the configuration {}", configuration, e);
    }
  }
}
