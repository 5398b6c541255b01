package io.leasehold.group;

import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.LeaseProvider;
import io.leasehold.LeaseSettings;
import io.leasehold.LeaseStatus;
import io.leasehold.SavedCheckpoint;
import io.leasehold.memory.InMemoryCluster;
import io.leasehold.servers.Warnings;
import io.leasehold.singleton.SingletonContext;
import io.leasehold.time.VirtualTime;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AutoClose;

/** A group in virtual time. Its name is unique, because concurrent tests share the log. */
abstract class GroupTestBase {

  static final Duration TTL = ofSeconds(10);
  static final Schedule MINUTELY = Schedule.every(ofMinutes(1));

  record Tenant(String id, Schedule schedule, String plan) {
    Tenant(String id) {
      this(id, MINUTELY, "basic");
    }
  }

  record Run(String node, Tenant tenant, SingletonContext context) {}

  final String name = UUID.randomUUID().toString();
  final VirtualTime time = new VirtualTime();
  final InMemoryCluster cluster = InMemoryCluster.onVirtualTime(time);
  final LeaseProvider observer = cluster.node("observer");
  final List<Tenant> table = new ArrayList<>();
  final List<Run> started = new ArrayList<>();
  final List<Run> done = new CopyOnWriteArrayList<>();

  /** Replaces the table for some nodes. */
  final Map<String, Callable<Iterable<Tenant>>> sources = new HashMap<>();

  @AutoClose final Warnings log = Warnings.about(name);

  Function<Run, Duration> length = _ -> Duration.ZERO;
  Function<Run, @Nullable Exception> failure = _ -> null;

  final void addTenants(int count) {
    IntStream.range(0, count).forEach(it -> table.add(new Tenant("t" + it)));
  }

  final void breakSource(String node) {
    sources.put(
        node,
        () -> {
          throw new IOException("no database");
        });
  }

  final JobGroup.Builder<Tenant> builder(String node) {
    return JobGroup.builder(
            cluster.node(node),
            LeaseSettings.of(name, node, TTL),
            () -> sources.getOrDefault(node, () -> table).call(),
            Tenant::id)
        .schedule(Tenant::schedule)
        .random(new SplittableRandom(node.hashCode()))
        .atLeastOnce();
  }

  final JobGroup start(String node) {
    return start(node, builder(node));
  }

  final JobGroup start(String node, JobGroup.Builder<Tenant> builder) {
    return builder.startAsync((tenant, context) -> run(new Run(node, tenant, context)));
  }

  private CompletionStage<?> run(Run run) {
    started.add(run);
    Exception planned = failure.apply(run);
    if (planned != null) {
      return CompletableFuture.failedStage(planned);
    }
    Duration takes = length.apply(run);
    if (takes.isZero()) {
      return CompletableFuture.completedStage(done.add(run));
    }
    CompletableFuture<Boolean> ended = new CompletableFuture<>();
    run.context().onCancel(() -> ended.complete(false));
    var _ = time.schedule(takes, () -> ended.complete(run.context().checkAlive() && done.add(run)));
    return ended;
  }

  final void advanceTo(long second) {
    time.advance(ofSeconds(second).minusNanos(time.nanos()));
  }

  /** Returns the seconds of a key's finished ticks. */
  final List<Long> ticksOf(String key) {
    return done.stream()
        .filter(run -> run.tenant().id().equals(key))
        .map(run -> run.context().tickTime().getEpochSecond())
        .toList();
  }

  /** Asserts that a key has run each minute's tick once, from the first minute until now. */
  final void assertComplete(String key) {
    long minutes = Duration.ofNanos(time.nanos()).toMinutes();
    assertThat(ticksOf(key))
        .as(key)
        .filteredOn(tick -> tick > 0)
        .isEqualTo(LongStream.rangeClosed(1, minutes).mapToObj(it -> it * 60).toList());
  }

  final Optional<SavedCheckpoint> checkpoint(String suffix) {
    return observer.inspector().findCheckpoint(name + "/" + suffix).toCompletableFuture().join();
  }

  final Optional<LeaseStatus> holder(String key) {
    return observer.inspector().find(name + "/" + key).toCompletableFuture().join();
  }
}
