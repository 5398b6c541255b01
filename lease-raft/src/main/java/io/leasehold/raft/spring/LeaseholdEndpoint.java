package io.leasehold.raft.spring;

import static java.util.Objects.requireNonNullElse;

import io.leasehold.internal.text.DurationText;
import io.leasehold.raft.ClusterAdmin;
import io.leasehold.raft.ClusterStatus;
import io.leasehold.raft.MemberStatus;
import io.leasehold.raft.NodeHealth;
import io.leasehold.raft.RaftLeases;
import io.leasehold.raft.RemoteLeases;
import io.leasehold.raft.Role;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.actuate.endpoint.annotation.Endpoint;
import org.springframework.boot.actuate.endpoint.annotation.ReadOperation;

/**
 * Shows this instance's health, partitions, singletons and job groups, and the status of all
 * members. The response consists of maps, which every JSON library can serialize.
 */
@Endpoint(id = "leasehold")
final class LeaseholdEndpoint {

  /** Longer than the status request waits for an unresponsive member. */
  private static final Duration TIMEOUT = Duration.ofSeconds(10);

  private final Role role;
  private final Callable<HealthReport> health;
  private final Optional<ClusterAdmin> admin; // empty if the provider is a test double
  private final WorkerReport workers;
  private final SingletonReport singletons;
  private final GroupReport groups;

  LeaseholdEndpoint(ConfigurableListableBeanFactory beans) {
    RaftLeases member = beans.getBeanProvider(RaftLeases.class).getIfUnique();
    this.role = member != null ? Role.MEMBER : Role.CLIENT;
    this.admin =
        member != null
            ? Optional.ofNullable(member.admin())
            : Optional.ofNullable(beans.getBeanProvider(RemoteLeases.class).getIfUnique())
                .map(RemoteLeases::admin);
    this.health = HealthReport.check(beans);
    this.workers = new WorkerReport(beans);
    this.singletons = new SingletonReport(beans);
    this.groups = new GroupReport(beans);
  }

  @ReadOperation
  public Map<String, Object> status() throws Exception {
    Future<ClusterStatus> cluster =
        admin
            .map(ClusterAdmin::status)
            .filter(CompletableFuture.class::isInstance)
            .orElseGet(() ->
                CompletableFuture.failedFuture(
                    new IllegalStateException("The provider has no cluster")))
            .toCompletableFuture();
    HealthReport own = health.call();
    Map<String, Object> fields = new LinkedHashMap<>();
    fields.put("role", role.toString());
    fields.put("health", Map.of("status", own.status(), "details", own.details()));
    fields.put("partitions", workers.describe());
    fields.put("singletons", singletons.describe());
    fields.put("groups", groups.describe());
    try {
      fields.put("cluster", describe(cluster.get(TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)));
    } catch (ExecutionException e) {
      fields.put(
          "clusterUnavailable", String.valueOf(requireNonNullElse(e.getCause(), e).getMessage()));
    } catch (TimeoutException _) {
      fields.put("clusterUnavailable", "No member responded within " + DurationText.of(TIMEOUT));
    }
    return fields;
  }

  private static Map<String, Object> describe(ClusterStatus cluster) {
    Map<String, Object> fields = new LinkedHashMap<>();
    fields.put("name", cluster.cluster());
    fields.put("serves", cluster.serves());
    fields.put("failureTolerance", cluster.failureTolerance());
    cluster.leader().ifPresent(leader -> fields.put("leader", leader));
    fields.put("reportedBy", cluster.reportedBy());
    fields.put("members", cluster.members().stream().map(LeaseholdEndpoint::describe).toList());
    return fields;
  }

  private static Map<String, Object> describe(MemberStatus member) {
    Map<String, Object> fields = new LinkedHashMap<>();
    fields.put("id", member.member().id());
    fields.put("address", member.member().address());
    member.clientAddress().ifPresent(address -> fields.put("clientAddress", address));
    fields.put("listener", member.isListener());
    fields.put("state", member.health().map(own -> own.state().name()).orElse("UNREACHABLE"));
    fields.put(
        "reasons",
        member
            .health()
            .map(NodeHealth::reasons)
            .orElseGet(() -> member.unreachable().stream().toList()));
    member
        .health()
        .map(NodeHealth::status)
        .ifPresent(status -> {
          fields.put("role", status.role().name());
          fields.put("term", status.term());
          fields.put("appliedIndex", status.appliedIndex());
        });
    return fields;
  }
}
