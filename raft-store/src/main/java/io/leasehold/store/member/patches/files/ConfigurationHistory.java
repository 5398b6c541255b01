package io.leasehold.store.member.patches.files;

import io.leasehold.internal.platform.PlatformFiles;
import io.leasehold.store.member.patches.PrivateName;
import io.leasehold.store.member.patches.RatisNames;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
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
 * monitor.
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

  private final RaftServer.Division division;
  private final Object state;
  private final ByIndex configurations = new ByIndex();

  private @Nullable LogEntryProto offered;
  private String transfer = "";

  /** Takes over the configurations of a server that has not received a message yet. */
  public ConfigurationHistory(RaftServer.Division division) throws IOException {
    this.division = division;
    try {
      state = RatisNames.SERVER_STATE.get(division);
      Object manager = RatisNames.CONFIGURATION_MANAGER.get(state);
      synchronized (manager) {
        ((SortedMap<?, ?>) RatisNames.CONFIGURATIONS.get(manager))
            .forEach((index, each) -> configurations.put((Long) index, each));
        RatisNames.CONFIGURATIONS.set(manager, configurations);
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
    call(RatisNames.TRUNCATE_CONFIGURATIONS, index, index);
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
    transfer = chunk.getSnapshotChunk().getRequestId();
    try {
      process.run();
      if (chunk.getSnapshotChunk().getDone()) {
        // Ratis has renamed the snapshot into place. No later entry may be acknowledged before that
        // is durable.
        PlatformFiles.CURRENT.force(group());
      }
    } catch (IOException e) {
      throw new UncheckedIOException("cannot sync the installed snapshot", e);
    } finally {
      offered = null;
    }
  }

  /** Syncs a complete snapshot and adopts its configuration. Call it before it is published. */
  public void installing() {
    LogEntryProto configuration = offered;
    try {
      InstallLeftovers.syncDownload(group(), transfer);
      if (configuration != null) {
        new ConfigurationFile(group()).stage(configuration);
        call(RatisNames.UPDATE_CONFIGURATION, List.of(configuration), configuration.getIndex());
      }
    } catch (IOException e) {
      throw new UncheckedIOException("cannot save the leader's snapshot", e);
    }
  }

  private Path group() {
    return division.getRaftStorage().getStorageDir().getRoot().toPath();
  }

  private void call(PrivateName method, Object argument, long removableFrom) {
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
