package io.leasehold.store.member.ratis;

import io.leasehold.store.config.StoreConfig;
import io.leasehold.store.member.connections.CallerGuard;
import io.leasehold.store.member.connections.ConnectionFilter;
import io.leasehold.store.member.files.Layout;
import io.leasehold.store.member.patches.LiteralProperties;
import io.leasehold.store.member.patches.OutgoingTlsFactory;
import io.leasehold.store.member.patches.RoleThreads;
import io.leasehold.store.member.patches.election.PreVoteFilter;
import io.leasehold.store.member.patches.election.SentVotes;
import io.leasehold.store.member.patches.replication.AtomicAppends;
import io.leasehold.store.tls.MemberTls;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.conf.Parameters;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.grpc.GrpcConfigKeys;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.thirdparty.io.grpc.ServerServiceDefinition;
import org.apache.ratis.util.SizeInBytes;
import org.apache.ratis.util.TimeDuration;

/** Sets every relevant Ratis option explicitly, because defaults can change between versions. */
public final class RatisSettings {

  private static final long SEGMENT_BYTES = 512 << 10;
  private static final long SEGMENT_BYTES_MAX = 8 << 20;
  private static final int SEGMENTS_PER_SNAPSHOT = 32;

  private RatisSettings() {}

  public static RaftProperties properties(StoreConfig config, Path raftFolder) {
    RaftProperties properties = new LiteralProperties();
    network(properties, config);
    elections(properties, config);
    if (config.ephemeralPort()) {
      // No leader can know this port. A single listed member, though, may have grown into a
      // cluster.
      RaftServerConfigKeys.Rpc.setFirstElectionTimeoutMin(properties, millis(5));
      RaftServerConfigKeys.Rpc.setFirstElectionTimeoutMax(properties, millis(10));
    }
    log(properties, config, raftFolder);
    replication(properties);
    snapshots(properties);
    requests(properties);
    return properties;
  }

  /**
   * Returns the settings that are objects rather than properties.
   *
   * @param tls empty for plaintext
   */
  public static Parameters parameters(
      AtomicAppends.Server server,
      List<ServerServiceDefinition> services,
      RoleThreads roles,
      SentVotes votes,
      PreVoteFilter preVotes,
      CallerGuard callers,
      ConnectionFilter filter,
      Optional<MemberTls> tls) {
    AtomicAppends guard = new AtomicAppends(server);
    Parameters parameters = new Parameters();
    tls.ifPresent(own -> OutgoingTlsFactory.setContext(parameters, own.forCalling()));
    GrpcConfigKeys.Server.setServicesCustomizer(
        parameters,
        (builder, types) ->
            callers // added last, so it runs before AtomicAppends
                .applyTo(
                    filter.applyTo(
                        guard
                            .customize(builder, types)
                            .intercept(roles)
                            .intercept(votes)
                            .intercept(preVotes)))
                .addServices(services));
    return parameters;
  }

  private static void network(RaftProperties properties, StoreConfig config) {
    GrpcConfigKeys.Server.setHost(properties, config.bindHost());
    GrpcConfigKeys.Server.setPort(properties, config.bindPort());
    GrpcConfigKeys.setMessageSizeMax(
        properties, SizeInBytes.valueOf(ConnectionFilter.REQUEST_BYTES_MAX));
    GrpcConfigKeys.setFlowControlWindow(properties, SizeInBytes.valueOf("1MB"));
    // Heartbeats do not queue behind entries or chunks of a snapshot.
    GrpcConfigKeys.Server.setHeartbeatChannel(properties, true);
    RaftServerConfigKeys.Rpc.setRequestTimeout(properties, seconds(3));
    // An idle leader spins on a full core for an unreachable member until that member counts as
    // slow, by default after a minute. The setting has no other effect. It must cover the responses
    // to heartbeats, which are sent every half election timeout.
    RaftServerConfigKeys.Rpc.setSlownessTimeout(
        properties, time(config.electionTimeoutMin().multipliedBy(7).dividedBy(10)));
  }

  private static void elections(RaftProperties properties, StoreConfig config) {
    RaftServerConfigKeys.Rpc.setTimeoutMin(properties, time(config.electionTimeoutMin()));
    RaftServerConfigKeys.Rpc.setTimeoutMax(properties, time(config.electionTimeoutMax()));
    // Shorten the first election timeout. A starting cluster has no leader to wait for, and a
    // single restarted member only causes a pre-vote.
    RaftServerConfigKeys.Rpc.setFirstElectionTimeoutMin(
        properties, time(config.electionTimeoutMin().dividedBy(2)));
    RaftServerConfigKeys.Rpc.setFirstElectionTimeoutMax(
        properties, time(config.electionTimeoutMin()));
    // A returning member must not depose a healthy leader.
    RaftServerConfigKeys.LeaderElection.setPreVote(properties, true);
    // A leader steps down after a JVM pause longer than this; another has been elected by then
    // anyway. RatisInternals.campaignWithoutPenalty removes the setting's other effect.
    RaftServerConfigKeys.LeaderElection.setLeaderStepDownWaitTime(
        properties, time(config.electionTimeoutMax().multipliedBy(4)));
    // Ratis would close the server after a one-minute pause while the application keeps running.
    // Terms already make pauses safe.
    RaftServerConfigKeys.setCloseThreshold(properties, TimeDuration.valueOf(3_650, TimeUnit.DAYS));
    RaftServerConfigKeys.setSleepDeviationThreshold(properties, millis(300));
    RaftServerConfigKeys.Notification.setNoLeaderTimeout(properties, seconds(60));
  }

  private static void log(RaftProperties properties, StoreConfig config, Path raftFolder) {
    RaftServerConfigKeys.setStorageDir(properties, List.of(raftFolder.toFile()));
    RaftServerConfigKeys.setStorageFreeSpaceMin(
        properties, SizeInBytes.valueOf(Layout.FREE_BYTES_MIN));
    RaftServerConfigKeys.Log.setUseMemory(properties, false);
    // Entries must be synced before they are acknowledged.
    RaftServerConfigKeys.Log.setForceSyncNum(properties, 128);
    RaftServerConfigKeys.Log.setUnsafeFlushEnabled(properties, false);
    RaftServerConfigKeys.Log.setAsyncFlushEnabled(properties, false);
    // FlushedIndexFile must be called after each log sync, not before it.
    RaftServerConfigKeys.Log.StateMachineData.setSync(properties, false);
    // Reject a corrupt log instead of truncating it.
    RaftServerConfigKeys.Log.setCorruptionPolicy(
        properties, RaftServerConfigKeys.Log.CorruptionPolicy.EXCEPTION);
    // Saves an entry per commit; heartbeats carry the commit index.
    RaftServerConfigKeys.Log.setLogMetadataEnabled(properties, false);
    // If Ratis chains appends ("compose"), one failed append, such as one reordered by a reconnect,
    // fails all later ones until a restart. Appends would also escape the lock of AtomicAppends.
    RaftServerConfigKeys.Log.setAppendEntriesComposeEnabled(properties, false);
    long segment = segmentBytes(config.snapshotLogBytes());
    RaftServerConfigKeys.Log.setSegmentSizeMax(properties, SizeInBytes.valueOf(segment));
    // Each term preallocates a segment; 64 kB keeps an idle node's data directory small.
    RaftServerConfigKeys.Log.setPreallocatedSize(
        properties, SizeInBytes.valueOf(Math.min(64 << 10, segment)));
    RaftServerConfigKeys.Log.setWriteBufferSize(properties, SizeInBytes.valueOf("3200KB"));
    // The log cache, in addition to the open segment.
    RaftServerConfigKeys.Log.setSegmentCacheNumMax(properties, 2);
    RaftServerConfigKeys.Log.setSegmentCacheSizeMax(properties, SizeInBytes.valueOf("16MB"));
    RaftServerConfigKeys.Log.setQueueElementLimit(properties, 4_096);
    RaftServerConfigKeys.Log.setQueueByteLimit(properties, SizeInBytes.valueOf("32MB"));
  }

  /**
   * Ratis caches and purges whole segments, and never the open one, so small segments keep the heap
   * small. They grow with a log that is longer than the default, to limit the number of files. The
   * size applies only to writing: a larger entry or an existing larger segment is valid.
   */
  private static long segmentBytes(long snapshotLogBytes) {
    long small = Math.min(SEGMENT_BYTES, snapshotLogBytes / 2);
    return Math.min(SEGMENT_BYTES_MAX, Math.max(small, snapshotLogBytes / SEGMENTS_PER_SNAPSHOT));
  }

  private static void replication(RaftProperties properties) {
    // The polling interval for a stream that is not ready. LogAppenders never pauses between sends.
    RaftServerConfigKeys.Log.Appender.setWaitTimeMin(
        properties, TimeDuration.valueOf(200, TimeUnit.MICROSECONDS));
    RaftServerConfigKeys.Log.Appender.setBufferByteLimit(properties, SizeInBytes.valueOf("3MB"));
    // SnapshotTransfer has its own window, and no timeout.
    RaftServerConfigKeys.Log.Appender.setSnapshotChunkSizeMax(
        properties, SizeInBytes.valueOf("128KB"));
    RaftServerConfigKeys.Log.Appender.setInstallSnapshotEnabled(properties, true);
    // The default backoff grows to 5 s, during which a returning member gets no heartbeat and
    // campaigns.
    RaftServerConfigKeys.Log.Appender.setRetryPolicy(
        properties, "1ms,10, 50ms,100, 200ms,1000000000");
    GrpcConfigKeys.Server.setLeaderOutstandingAppendsMax(properties, 8);
  }

  /**
   * {@link io.leasehold.store.member.storage.SnapshotTaker} takes snapshots and purges the log
   * instead.
   */
  private static void snapshots(RaftProperties properties) {
    RaftServerConfigKeys.Snapshot.setAutoTriggerEnabled(properties, false);
    // Keeps shutdown fast; the log is short enough to replay.
    RaftServerConfigKeys.Snapshot.setTriggerWhenStopEnabled(properties, false);
    RaftServerConfigKeys.Snapshot.setTriggerWhenRemoveEnabled(properties, false);
    RaftServerConfigKeys.Log.setPurgeUptoSnapshotIndex(properties, false);
    RaftServerConfigKeys.Log.setPurgePreservationLogNum(properties, 0);
    RaftServerConfigKeys.Log.setPurgeGap(properties, 1);
  }

  private static void requests(RaftProperties properties) {
    // Batch sequence numbers provide exactly-once semantics, so this cache can stay small.
    RaftServerConfigKeys.RetryCache.setExpiryTime(properties, seconds(2));
    // Ratis' linearizable reads can be stale, so reads take a barrier or use ReadIndex.
    RaftServerConfigKeys.Read.setOption(properties, RaftServerConfigKeys.Read.Option.DEFAULT);
    RaftServerConfigKeys.Read.setTimeout(properties, seconds(1));
    RaftServerConfigKeys.Read.setLeaderLeaseEnabled(properties, false);
    RaftServerConfigKeys.Read.ReadAfterWriteConsistent.setWriteIndexCacheExpiryTime(
        properties, seconds(2));
    RaftServerConfigKeys.Write.setElementLimit(properties, 1_024);
    RaftServerConfigKeys.Write.setByteLimit(properties, SizeInBytes.valueOf("64MB"));
  }

  private static TimeDuration time(Duration duration) {
    return millis(duration.toMillis());
  }

  private static TimeDuration millis(long millis) {
    return TimeDuration.valueOf(millis, TimeUnit.MILLISECONDS);
  }

  private static TimeDuration seconds(long seconds) {
    return TimeDuration.valueOf(seconds, TimeUnit.SECONDS);
  }
}
