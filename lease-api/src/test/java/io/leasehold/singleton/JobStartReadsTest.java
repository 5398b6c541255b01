package io.leasehold.singleton;

import static java.time.Duration.ofHours;
import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.LeaseProvider;
import io.leasehold.LeaseSettings;
import io.leasehold.Subscription;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.junit.jupiter.api.Test;

/** The requests with which jobs start. */
final class JobStartReadsTest extends JobTestBase {

  private final InterceptedStore store = new InterceptedStore();
  private final LeaseProvider leases = store.on(cluster.node("a"));

  private void startJobs(int count) {
    for (int i = 0; i < count; i++) {
      start(Singleton.builder(leases, LeaseSettings.of(name + i, "a", ttl)).every(ofHours(1)));
    }
  }

  @Test
  void holderReadsItsRequestAndItsPauseOnce() {
    startJobs(1);

    assertThat(store.calls).filteredOn("LeaseInspector.findCheckpoint"::equals).hasSize(2);
    assertThat(job.started()).isOne();
  }

  @Test
  void holderOmitsALookupThatHadToWait() {
    List<CompletableFuture<Boolean>> pending = new ArrayList<>();
    store.replace(
        "Checkpoint.readAsync",
        original -> {
          pending.add(new CompletableFuture<>());
          CompletionStage<Boolean> turn = pending.getLast();
          return turn.thenCompose(_ -> original.get().thenApply(Function.identity()));
        });
    startJobs(600);

    for (int i = 0; i < pending.size(); i++) {
      pending.get(i).complete(true);
      time.runDue();
    }

    assertThat(pending).hasSizeLessThan(650);
    assertThat(store.calls).filteredOn("LeaseInspector.findCheckpoint"::equals).hasSize(1_200);
    assertThat(store.calls).filteredOn("Checkpoint.saveAsync"::equals).hasSizeGreaterThan(600);
  }

  @Test
  void silentWatchDelaysAJobOnlyBriefly() {
    store.replace("LeaseInspector.watch", _ -> (Subscription) () -> {});
    startJobs(1);
    time.advance(ttl);

    assertThat(job.started()).isOne();
  }

  @Test
  void jobRunsIfItsProviderCanNeitherWatchNorFindRequests() {
    for (String call : List.of("LeaseInspector.watch", "LeaseInspector.findCheckpoint")) {
      store.replace(
          call,
          _ -> {
            throw new UnsupportedOperationException("no inspector");
          });
    }
    startJobs(1);

    assertThat(job.started()).isOne();
    assertThat(log.onlyMessage()).contains("operator's requests", "no inspector");
  }
}
