package io.leasehold.harness.node;

import io.leasehold.harness.http.MemberControl;
import io.leasehold.raft.MemberConfig;
import io.leasehold.raft.NodeHealth;
import io.leasehold.raft.RaftLeases;
import io.leasehold.store.Member;
import io.leasehold.store.StoreStatus;
import io.leasehold.store.TableDigest;
import io.leasehold.store.folder.StoreLocation;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.CompletionStage;

/** Exposes this process' member to the HTTP API. Thread-safe. */
final class LocalMember implements MemberControl {

  /** The store's directory for backups in progress, which it empties at every start. */
  private static final String UNFINISHED_BACKUPS = "backup.new";

  private final RaftLeases leases;
  private final Path store;

  LocalMember(RaftLeases leases, MemberConfig config) {
    this.leases = leases;
    this.store = StoreLocation.find(config.dir(), config.cluster());
  }

  @Override
  public StoreStatus status() {
    return leases.status();
  }

  @Override
  public CompletionStage<NodeHealth> health() {
    return leases.health();
  }

  @Override
  public CompletionStage<Boolean> transferLeadership(String to) {
    return leases.transferLeadership(to);
  }

  @Override
  public CompletionStage<Void> addMember(Member added) {
    return leases.addMember(added);
  }

  @Override
  public CompletionStage<Void> removeMember(String id) {
    return leases.removeMember(id);
  }

  @Override
  public CompletionStage<Long> snapshot() {
    return leases.snapshot();
  }

  @Override
  public CompletionStage<Long> backup(Path file) {
    return leases.backup(file);
  }

  @Override
  public Path spoolDirectory() throws IOException {
    return Files.createDirectories(store.resolve(UNFINISHED_BACKUPS));
  }

  @Override
  public CompletionStage<TableDigest> digestAt(long index) {
    return leases.digestAt(index);
  }
}
