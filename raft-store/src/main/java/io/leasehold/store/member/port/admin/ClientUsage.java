package io.leasehold.store.member.port.admin;

import io.leasehold.store.Member;
import io.leasehold.store.config.Resource;
import io.leasehold.store.member.port.admission.Accounts;
import io.leasehold.store.member.port.admission.Capacity;
import io.leasehold.store.member.port.admission.ClientCapacity;
import io.leasehold.store.member.port.admission.UsageReport;
import io.leasehold.store.protocol.AdminProtocol;
import io.leasehold.store.protocol.proto.AdminProtos.AdminRequest;
import io.leasehold.store.protocol.proto.AdminProtos.AdminResponse;
import io.leasehold.store.protocol.proto.AdminProtos.ClusterUsage;
import io.leasehold.store.protocol.proto.AdminProtos.MemberUsage;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** Collects the members' usage by identity. Needs no quorum and no session. Thread-safe. */
public record ClientUsage(
    String node, Accounts accounts, Supplier<List<Member>> members, Administration.Peers peers) {

  private static final int IDENTITIES_MAX = 1_000;

  AdminResponse ofMember() {
    UsageReport report = accounts.report();
    MemberUsage.Builder usage = MemberUsage.newBuilder().addAllWarnings(report.warnings());
    report
        .capacity(Resource.CONNECTIONS)
        .ifPresent(port -> usage.setClients(port.used()).setClientsMax(port.limit()));
    report.identities().stream()
        .limit(IDENTITIES_MAX)
        .forEach(identity -> usage.addIdentities(row(report, identity)));
    if (report.identities().size() > IDENTITIES_MAX) {
      usage.addWarnings(
          "only %s of %s identities are listed"
              .formatted(IDENTITIES_MAX, report.identities().size()));
    }
    return AdminResponse.newBuilder().setUsage(usage).build();
  }

  private static MemberUsage.Identity row(UsageReport report, String identity) {
    return MemberUsage.Identity.newBuilder()
        .setName(identity)
        .setConnections(report.used(identity, Resource.CONNECTIONS))
        .setSessions(report.used(identity, Resource.SESSIONS))
        .setLeases(report.used(identity, Resource.LEASES))
        .setWatches(report.used(identity, Resource.WATCHES))
        .setLocalLeases(report.usedLocally(identity, Resource.LEASES))
        .build();
  }

  /** Asks every member. One that does not respond is reported in a warning. */
  public CompletableFuture<ClusterUsage> ofCluster() {
    AdminRequest request =
        AdminRequest.newBuilder().setUsage(AdminRequest.Empty.getDefaultInstance()).build();
    Map<String, CompletableFuture<AdminResponse>> calls = new TreeMap<>();
    calls.put(node, CompletableFuture.completedFuture(ofMember()));
    for (Member member : members.get()) {
      calls.computeIfAbsent(
          member.id(), _ -> peers.call(member, request, AdminProtocol.REPORT_TIMEOUT));
    }
    return CompletableFuture.allOf(calls.values().toArray(CompletableFuture<?>[]::new))
        .thenApply(_ -> merge(calls));
  }

  private static ClusterUsage merge(Map<String, CompletableFuture<AdminResponse>> calls) {
    Map<String, MemberUsage.Identity> rows = new TreeMap<>();
    Map<String, String> reporters = new TreeMap<>();
    List<Capacity> ports = new ArrayList<>();
    ClusterUsage.Builder cluster = ClusterUsage.newBuilder();
    calls.forEach((member, call) -> {
      AdminResponse response = call.join();
      if (!response.hasUsage()) {
        String why = (response.getField() + " " + response.getFailure().getMessage()).strip();
        cluster.addWarnings(
            "the connections and watches of %s are missing: %s".formatted(member, why));
        return;
      }
      MemberUsage usage = response.getUsage();
      ports.add(new Capacity(usage.getClientsMax(), usage.getClients()));
      usage.getIdentitiesList().forEach(row -> rows.merge(row.getName(), row, ClientUsage::sum));
      usage
          .getWarningsList()
          .forEach(text -> reporters.merge(text, member, (a, b) -> a + ", " + b));
    });
    reporters.forEach((text, ids) -> cluster.addWarnings(ids + ": " + text));
    Map<String, Integer> connections = new HashMap<>();
    rows.forEach((identity, row) -> connections.put(identity, row.getConnections()));
    new ClientCapacity(ports, connections).warning().ifPresent(cluster::setFleetWarning);
    return cluster.addAllIdentities(rows.values()).build();
  }

  /** Every member reports the replicated sessions and leases, so those are not added up. */
  private static MemberUsage.Identity sum(MemberUsage.Identity a, MemberUsage.Identity b) {
    int local = a.getLocalLeases() + b.getLocalLeases();
    int replicated =
        Math.max(a.getLeases() - a.getLocalLeases(), b.getLeases() - b.getLocalLeases());
    return a.toBuilder()
        .setConnections(a.getConnections() + b.getConnections())
        .setWatches(a.getWatches() + b.getWatches())
        .setSessions(Math.max(a.getSessions(), b.getSessions()))
        .setLeases(replicated + local)
        .setLocalLeases(local)
        .build();
  }
}
