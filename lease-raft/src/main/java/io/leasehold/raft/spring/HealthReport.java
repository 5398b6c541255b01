package io.leasehold.raft.spring;

import io.leasehold.raft.ClientHealth;
import io.leasehold.raft.NodeHealth;
import io.leasehold.raft.RaftLeases;
import io.leasehold.raft.RemoteLeases;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;

/** A node's or client's health in the actuator's terms. */
record HealthReport(String status, Map<String, Object> details) {

  /** The most warnings about each kind of recipe that the details spell out. */
  private static final int WARNINGS_MAX = 10;

  /** Longer than the check's own timeout; reached only if no callback thread is free. */
  private static final Duration TIMEOUT = Duration.ofSeconds(5);

  /**
   * Returns the check of the member or client. After AOT processing, the role may differ from the
   * one that matched a bean's condition.
   */
  static Callable<HealthReport> check(ConfigurableListableBeanFactory beans) {
    RaftLeases member = beans.getBeanProvider(RaftLeases.class).getIfUnique();
    if (member != null) {
      return () -> of(member.health()).withTasksOf(beans);
    }
    RemoteLeases client = beans.getBeanProvider(RemoteLeases.class).getIfUnique();
    if (client == null) { // a test has replaced the provider
      return () -> unchecked().withTasksOf(beans);
    }
    return () -> of(client).withTasksOf(beans);
  }

  /** Waits for a health check. A node that serves is up, even if it is degraded. */
  static HealthReport of(CompletionStage<NodeHealth> check)
      throws InterruptedException, ExecutionException, TimeoutException {
    NodeHealth health = await(check);
    if (health == null) {
      return unchecked();
    }
    Map<String, Object> details = new LinkedHashMap<>();
    details.put("node", health.status().node());
    details.put("role", health.status().role());
    health.status().leader().ifPresent(leader -> details.put("leader", leader));
    if (health.state() != NodeHealth.State.READY) {
      details.put(health.serves() ? "warning" : "reason", health.reason());
    }
    if (!health.serves()) {
      details.put("needsRestart", health.needsRestart());
    }
    return new HealthReport(health.serves() ? "UP" : "DOWN", details);
  }

  /** Checks a remote client and waits for the result. */
  static HealthReport of(RemoteLeases client)
      throws InterruptedException, ExecutionException, TimeoutException {
    ClientHealth health = await(client.health());
    if (health == null) {
      return unchecked();
    }
    Map<String, Object> details = new LinkedHashMap<>();
    details.put("client", client.name());
    health.member().ifPresent(member -> details.put("member", member));
    health.leader().ifPresent(leader -> details.put("leader", leader));
    client.warning().ifPresent(warning -> details.put("warning", warning));
    health.problem().ifPresent(problem -> details.put("reason", problem));
    return new HealthReport(health.serves() ? "UP" : "DOWN", details);
  }

  /** Returns null for the check of a mock, which is null or a mock itself. */
  private static <T> @Nullable T await(@Nullable CompletionStage<T> check)
      throws InterruptedException, ExecutionException, TimeoutException {
    return check instanceof CompletableFuture<?>
        ? check.toCompletableFuture().get(TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
        : null;
  }

  /** For a provider that is not declared as a member or a client, although it may be one. */
  static HealthReport ofOtherProvider(ConfigurableListableBeanFactory beans) {
    List<String> undeclared =
        beans.getBeanProvider(UndeclaredProvider.class).stream()
            .flatMap(it -> it.warning().stream())
            .toList();
    return unchecked().with(undeclared).withTasksOf(beans);
  }

  /** For a provider that has no health check. The actuator ranks this status below all others. */
  static HealthReport unchecked() {
    return new HealthReport(
        "UNKNOWN", Map.of("reason", "only a single RaftLeases or RemoteLeases bean is checked"));
  }

  /**
   * Adds the problems of the partition workers, singletons and job groups as warnings. They never
   * change the status: all instances see an unowned partition or a task that always fails, so a
   * probe would take all of them out of service.
   */
  HealthReport withTasksOf(ConfigurableListableBeanFactory beans) {
    return with(new WorkerReport(beans).warnings())
        .with(new SingletonReport(beans).warnings())
        .with(new GroupReport(beans).warnings());
  }

  private HealthReport with(List<String> warnings) {
    Map<String, Object> all = new LinkedHashMap<>(details);
    Stream<String> rest =
        warnings.size() > WARNINGS_MAX
            ? Stream.of(
                "and %s more (see the endpoint leasehold)"
                    .formatted(warnings.size() - WARNINGS_MAX))
            : Stream.empty();
    Stream.concat(warnings.stream().limit(WARNINGS_MAX), rest)
        .forEach(
            warning -> all.merge("warning", warning, (earlier, next) -> earlier + "; " + next));
    return new HealthReport(status, all);
  }
}
