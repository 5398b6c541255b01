package io.leasehold.singleton;

import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.Lease;
import io.leasehold.LeaseProvider;
import io.leasehold.LeaseSettings;
import io.leasehold.SavedCheckpoint;
import io.leasehold.internal.blocking.Stages;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** A job's instances and an operator, on an {@link InterceptedStore}. */
abstract class OperatedJobBase extends DeployedJobBase {

  final InterceptedStore store = new InterceptedStore();
  final LeaseProvider operator = cluster.node("operator");
  final Jobs jobs = Jobs.of(store.on(operator), this::now);

  @Override
  final LeaseProvider provider(String node) {
    return store.on(cluster.node(node));
  }

  final <T> T await(CompletionStage<T> stage) {
    CompletableFuture<T> future = stage.toCompletableFuture();
    time.runDue();
    for (int i = 0; i < 300 && !future.isDone(); i++) {
      time.advance(ofSeconds(1).dividedBy(10));
    }
    assertThat(future).isDone();
    return Stages.join(future);
  }

  final JobInfo info() {
    return await(jobs.list(name)).getFirst();
  }

  final Optional<String> stored(String suffix) {
    return await(operator.inspector().findCheckpoint(name + suffix)).map(SavedCheckpoint::text);
  }

  final List<String> checkpoints() {
    return await(operator.inspector().listCheckpoints(name, "", 9)).stream()
        .map(it -> it.name().substring(name.length()))
        .toList();
  }

  final Lease hold(String suffix) {
    Lease lease = operator.lease(LeaseSettings.of(name + suffix, "other", ttl));
    assertThat(await(lease.acquire())).isTrue();
    return lease;
  }

  final void write(String suffix, String text) {
    Lease lease = hold(suffix);
    await(lease.checkpoint(lease.fencingToken().orElseThrow()).saveAsync(text));
    await(lease.release());
  }
}
