package io.leasehold.harness.drill;

import io.leasehold.harness.drill.Step.Flag;
import io.leasehold.raft.MemberConfig;
import io.leasehold.raft.RaftLeases;
import io.leasehold.store.BackupReport;
import io.leasehold.store.member.files.SnapshotNames;
import io.leasehold.store.member.storage.backup.BackupFile;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The procedures of docs/operations.md that save data or create a cluster. */
final class DataProcedures {

  /** A backup, and the token of the remote client's lease when it was saved. */
  private record Backup(Path file, long anchorToken) {}

  private final Cluster cluster;
  private final Checks checks;
  private final Retry retry;
  private @Nullable Backup latest;

  DataProcedures(Cluster cluster, Checks checks, Retry retry) {
    this.cluster = cluster;
    this.checks = checks;
    this.retry = retry;
  }

  void start(Injection fault) {
    cluster.recreate();
    fault.trigger();
    cluster.nodes().forEach(node -> node.start(cluster.config(node).withBootstrap(true)));
    checks.allServe();
    startClient();
  }

  void startClient() {
    cluster.startClient();
    retry.until("the remote client acquires its lease", cluster.client().holder()::keepAnchor);
  }

  void snapshot(Step step, Injection fault) {
    Node node = cluster.node(step.target());
    Node contact = cluster.nodes().getFirst();
    long applied = node.leases().status().appliedIndex();
    fault.trigger();
    long index =
        retry.get(
            node.id() + " takes a snapshot that includes index " + applied,
            () -> {
              long taken =
                  Retry.await(cluster.admin(contact, step.has(Flag.REMOTE)).snapshot(node.id()));
              Retry.expect(
                  taken >= applied, taken); // Retry if an older snapshot was already in progress.
              return taken;
            });
    fault.close();
    try {
      var stored = SnapshotNames.inGroup(node.groupDirectory().orElseThrow());
      if (stored.ceilingKey(index) == null) {
        throw new CheckFailedException(
            "%s reported a snapshot at index %s, but has %s"
                .formatted(node.id(), index, stored.keySet()));
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  void backup(Step step, Injection fault) {
    latest = save(cluster.node(step.target()), step.has(Flag.REMOTE), fault::trigger);
  }

  private Backup save(Node node, boolean remote, Runnable beforeRequest) {
    long anchorToken = anchorToken();
    long applied = node.leases().status().appliedIndex();
    beforeRequest.run();
    return retry.get(
        node.id() + " saves a backup that a majority confirmed",
        () -> {
          Path file = cluster.newPath("backup");
          BackupReport report = Retry.await(cluster.admin(node, remote).backup(file));
          Retry.expect(report.majorityConfirmed(), report);
          if (report.index() < applied || !contains(file, report)) {
            throw new CheckFailedException(
                "%s does not match %s, or lacks index %s".formatted(file, report, applied));
          }
          return new Backup(file, anchorToken);
        });
  }

  private static boolean contains(Path file, BackupReport report) {
    try {
      return BackupFile.report(file).equals(Optional.of(report));
    } catch (UncheckedIOException e) {
      throw new CheckFailedException("a saved backup is unreadable: " + e.getMessage());
    }
  }

  /** Restores the latest backup, or a new one if the remote client has restarted since. */
  void restore(Injection fault) {
    Backup backup =
        latest != null && latest.anchorToken() == anchorToken()
            ? latest
            : save(cluster.nodes().getFirst(), false, () -> {});
    replaceCluster(config -> RaftLeases.restore(backup.file(), config, Duration.ZERO), fault);
  }

  void recover(Step step, Injection fault) {
    Path survivor = cluster.node(step.target()).directory();
    replaceCluster(config -> RaftLeases.recover(survivor, config, Duration.ZERO), fault);
  }

  /**
   * Replaces the cluster with one that starts from the prepared directories. All holders exit with
   * the old cluster, so there is no need to wait for their leases to expire.
   */
  private void replaceCluster(Consumer<MemberConfig> prepareDirectory, Injection fault) {
    long expected = anchorToken();
    cluster.stopAll(true);
    cluster.stopClient();
    cluster.recreate();
    cluster.nodes().forEach(node -> prepareDirectory.accept(cluster.config(node)));
    fault.trigger();
    cluster.nodes().forEach(cluster::start);
    checks.allServe();
    long found = anchorToken();
    if (found != expected) {
      throw new CheckFailedException(
          "the new cluster has the remote client's lease with token %s instead of %s"
              .formatted(found, expected));
    }
    startClient();
  }

  private long anchorToken() {
    Node node = cluster.nodes().getFirst();
    return retry.get(
        node.id() + " finds the remote client's lease",
        () ->
            Retry.await(node.leases().inspector().find(Holder.ANCHOR))
                .orElseThrow()
                .fencingToken());
  }
}
