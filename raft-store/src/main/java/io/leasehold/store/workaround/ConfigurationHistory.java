package io.leasehold.store.workaround;

import io.leasehold.store.disk.DurableFiles;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.reflect.Method;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.server.RaftServer;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a server's configurations in step with its log and snapshot. Use it under the server's
 * monitor, except for {@link #saveInstalled}.
 *
 * <p>Ratis keeps the configurations in a map by log index, and uses the last one. It removes too
 * many: all from an append's first entry on, even if the log keeps them; those that a truncating
 * append has just added; and all from the one that a snapshot chunk names, even if it rejects the
 * chunk. This class replaces the map with one that gives up only what the log loses, so an older
 * configuration is never visible.
 *
 * <p>A snapshot chunk names the leader's current configuration, which may be later than the
 * snapshot. The next append would remove it, and bring back one from before the snapshot. It is
 * therefore filed under the snapshot's index, and only when the snapshot is installed.
 */
public final class ConfigurationHistory {

  private static final String FILE = "raft-meta.conf";

  private final RaftServer.Division division;
  private final Object state;
  private final Method update;
  private final Method remove;
  private final ByIndex configurations = new ByIndex();

  private @Nullable LogEntryProto offered;
  private volatile @Nullable LogEntryProto installed;

  /** Takes over the configurations of a server that has not received a message yet. */
  public ConfigurationHistory(RaftServer.Division division) throws IOException {
    this.division = division;
    try {
      state = RatisInternals.field(division, "state");
      update = method("updateConfiguration", List.class);
      remove = method("truncate", long.class);
      Object manager = RatisInternals.field(state, "configurationManager");
      synchronized (manager) {
        ((SortedMap<?, ?>) RatisInternals.field(manager, "configurations"))
            .forEach((index, each) -> configurations.put((Long) index, each));
        RatisInternals.accessible(manager.getClass(), "configurations")
            .set(manager, configurations);
      }
    } catch (ReflectiveOperationException e) {
      throw new IOException("cannot access Ratis' configurations; use a supported version", e);
    }
  }

  /**
   * Runs an append. If Ratis accepts it, it replaces the configurations from an index on.
   *
   * @param firstReplaced the first entry that the append would truncate, or else the log's next
   */
  public <T> T replacingFrom(long firstReplaced, Supplier<T> append) {
    configurations.removableFrom = firstReplaced;
    try {
      return append.get();
    } finally {
      configurations.removableFrom = ByIndex.NONE;
    }
  }

  /** Truncates the log and its configurations; completes when that is durable. */
  public CompletableFuture<?> truncate(long index) {
    call(remove, index, index);
    return division.getRaftLog().truncate(index);
  }

  /** Runs Ratis' processing of a chunk, during which it may call {@link #installing}. */
  public void offering(InstallSnapshotRequestProto chunk, Runnable process) {
    offered =
        chunk.hasLastRaftConfigurationLogEntryProto()
            ? chunk.getLastRaftConfigurationLogEntryProto().toBuilder()
                .setIndex(chunk.getSnapshotChunk().getTermIndex().getIndex())
                .build()
            : null;
    try {
      process.run();
    } finally {
      offered = null;
    }
  }

  /**
   * Adopts the configuration of a complete snapshot. Call it before the snapshot is published: a
   * crash may leave a configuration that is ahead of the log, but must not leave one behind it.
   */
  public void installing() {
    LogEntryProto configuration = offered;
    if (configuration == null) {
      return;
    }
    installed = configuration;
    saveInstalled();
    call(update, List.of(configuration), configuration.getIndex());
  }

  /**
   * Saves the installed snapshot's configuration for the next start. The apply thread calls this
   * again after the installation, since it may have saved an earlier configuration meanwhile.
   */
  public synchronized void saveInstalled() {
    LogEntryProto configuration = installed;
    if (configuration == null) {
      return;
    }
    try {
      DurableFiles.replace(
          division.getRaftStorage().getStorageDir().getCurrentDir().toPath().resolve(FILE),
          configuration.toByteArray());
    } catch (IOException e) {
      throw new UncheckedIOException("cannot save the snapshot's configuration", e);
    }
  }

  private Method method(String name, Class<?> parameter) throws NoSuchMethodException {
    Method method = state.getClass().getDeclaredMethod(name, parameter);
    method.setAccessible(true);
    return method;
  }

  private void call(Method method, Object argument, long removableFrom) {
    configurations.removableFrom = removableFrom;
    try {
      method.invoke(state, argument);
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException("cannot update Ratis' configurations", e);
    } finally {
      configurations.removableFrom = ByIndex.NONE;
    }
  }

  /** Ratis removes configurations only by clearing a {@link #tailMap}. */
  @SuppressWarnings("serial") // Never serialized.
  private static final class ByIndex extends TreeMap<Long, Object> {

    static final long NONE = Long.MAX_VALUE;

    /** Permits one removal, which precedes the addition of the request's own configurations. */
    volatile long removableFrom = NONE;

    @Override
    public SortedMap<Long, Object> tailMap(Long ignored) {
      long from = removableFrom;
      removableFrom = NONE;
      return from == NONE ? Collections.emptySortedMap() : super.tailMap(from);
    }
  }
}
