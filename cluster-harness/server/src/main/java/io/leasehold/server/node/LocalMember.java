package io.leasehold.server.node;

import io.leasehold.raft.MemberConfig;
import io.leasehold.raft.NodeHealth;
import io.leasehold.raft.RaftLeases;
import io.leasehold.raft.internal.member.MemberInternals;
import io.leasehold.server.HostPort;
import io.leasehold.server.http.HttpAccess;
import io.leasehold.server.http.MemberControl;
import io.leasehold.server.http.NodeHttp;
import io.leasehold.store.Member;
import io.leasehold.store.StoreStatus;
import io.leasehold.store.TableDigest;
import io.leasehold.store.member.port.admin.BackupSender;
import io.leasehold.store.protocol.AuditLog;
import io.leasehold.store.protocol.LeaseStore;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import java.nio.file.Path;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.ServiceLoader;
import java.util.concurrent.CompletionStage;

/** A node with a replica. */
final class LocalMember implements Backend, MemberControl {

  private final MemberConfig config;
  private final RaftLeases leases;
  private final MemberInternals internals;

  LocalMember(MemberConfig config, MeterRegistry meters) {
    this.config = config;
    this.leases = RaftLeases.builder(config).meters(meters).start();
    this.internals = RaftLeases.internalsOf(leases);
    ServiceLoader.load(NodeExtension.class).forEach(each -> each.start(config.id(), leases));
  }

  private LocalMember(LocalMember member, MemberInternals view) {
    this.config = member.config;
    this.leases = member.leases;
    this.internals = view;
  }

  @Override
  public NodeHttp startHttp(HostPort address, HttpAccess access, PrometheusMeterRegistry registry) {
    return NodeHttp.start(address, access, config.id(), leases, this, registry);
  }

  @Override
  public String cluster() {
    return "members " + Member.textOf(config.members());
  }

  @Override
  public Optional<String> waitsFor() {
    return status().waitsFor();
  }

  @Override
  public Optional<String> leaderIfServing() {
    StoreStatus status = status();
    boolean serves = status.waitsFor().isEmpty() && status.failure().isEmpty();
    return serves ? status.leader() : Optional.empty();
  }

  @Override
  public Optional<String> restartReason() {
    return internals.restartReason();
  }

  @Override
  public CompletionStage<Boolean> serves() {
    return leases.health().thenApply(NodeHealth::serves);
  }

  @Override
  public void close() {
    leases.close();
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
  public CompletionStage<OptionalInt> failureTolerance() {
    return leases.admin().status().thenApply(status -> OptionalInt.of(status.failureTolerance()));
  }

  @Override
  public CompletionStage<Boolean> transferLeadership(String to) {
    return internals.administer(store -> store.transferLeadership(to));
  }

  @Override
  public CompletionStage<Void> addMember(Member added) {
    return internals.administer(store -> store.addMember(added));
  }

  @Override
  public CompletionStage<Void> removeMember(String id) {
    return internals.administer(store -> store.removeMember(id));
  }

  @Override
  public CompletionStage<Long> snapshot() {
    return internals.administer(LeaseStore::snapshot);
  }

  @Override
  public CompletionStage<Long> backup(Path file) {
    return internals.backup(file);
  }

  @Override
  public AuditLog auditLog() {
    return internals.store().auditLog();
  }

  @Override
  public MemberControl onBehalfOf(AuditLog caller) {
    return new LocalMember(this, internals.onBehalfOf(caller));
  }

  @Override
  public BackupSender backupSender() {
    return internals.store().backupSender();
  }

  @Override
  public CompletionStage<TableDigest> digestAt(long index) {
    return internals.administer(store -> store.digestAt(index));
  }
}
