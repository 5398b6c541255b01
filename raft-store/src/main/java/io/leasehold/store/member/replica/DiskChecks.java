package io.leasehold.store.member.replica;

import io.leasehold.store.Member;
import io.leasehold.store.config.StoreConfig;
import io.leasehold.store.member.files.SyncTimes;
import io.leasehold.store.member.health.CorruptionStepDown;
import io.leasehold.store.member.health.DiskStallDetector;
import io.leasehold.store.member.health.MissingFilesWarning;
import io.leasehold.store.member.health.SlowDiskPolicy;
import io.leasehold.store.member.membership.PeerPolls;
import io.leasehold.store.member.patches.election.ElectionTrigger;
import io.leasehold.store.member.peers.LeaderView;
import io.leasehold.store.member.peers.Roster;
import io.leasehold.store.member.ratis.LeaseStateMachine;
import io.leasehold.store.member.ratis.LocalServer;
import io.leasehold.store.member.storage.DataDirectory;
import io.leasehold.store.member.storage.RestartFiles;
import io.leasehold.store.member.storage.SnapshotTaker;
import io.leasehold.time.Ticker;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;

/** Creates and connects the checks of this member's own disk. */
public record DiskChecks(
    SyncTimes syncTimes,
    DiskStallDetector stalls,
    CorruptionStepDown corruption,
    MissingFilesWarning missingFiles) {

  public static DiskChecks of(
      StoreConfig config,
      DataDirectory directory,
      LocalServer local,
      LeaseStateMachine stateMachine,
      Roster roster,
      PeerPolls polls,
      SnapshotTaker snapshots,
      ElectionTrigger elections,
      Ticker ticker) {
    SyncTimes syncTimes = new SyncTimes(ticker);
    directory.logEvents().timeSyncs(syncTimes);
    SlowDiskPolicy slowDisk =
        new SlowDiskPolicy(syncTimes, polls::askConditions, ReplicaMonitor.TICK, ticker);
    RestartFiles files =
        new RestartFiles(
            directory,
            stateMachine.snapshots(),
            stateMachine::table,
            () -> Math.min(stateMachine.appliedIndex(), local.flushedIndex()));
    BooleanSupplier isOnlyVoter =
        () -> roster.voters().stream().map(Member::id).toList().equals(List.of(config.nodeId()));
    return new DiskChecks(
        syncTimes,
        new DiskStallDetector(config, local, slowDisk, ticker),
        new CorruptionStepDown(
            config,
            () -> snapshots.warning().isPresent(),
            new Leadership(local, elections),
            ticker),
        new MissingFilesWarning(config.nodeId(), directory.root(), files::missing, isOnlyVoter));
  }

  private record Leadership(LocalServer server, ElectionTrigger elections)
      implements CorruptionStepDown.Server {

    @Override
    public Optional<LeaderView> lead() {
      return server.lead();
    }

    @Override
    public CompletableFuture<Boolean> transfer(String to, Duration limit) {
      return server.transfer(to, limit);
    }

    @Override
    public void requestCampaign(String other) {
      elections.requestCampaign(other);
    }
  }
}
