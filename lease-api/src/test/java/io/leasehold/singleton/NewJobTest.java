package io.leasehold.singleton;

import static java.time.Duration.ofDays;
import static java.time.Duration.ofHours;
import static java.time.Duration.ofMinutes;
import static java.time.ZoneOffset.UTC;
import static java.util.concurrent.CompletableFuture.failedStage;
import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.Lease;
import io.leasehold.LeaseProvider;
import io.leasehold.LeaseSettings;
import io.leasehold.LeaseUnavailableException;
import java.time.Duration;
import java.time.LocalTime;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The ticks that a job owes if its grant finds no record. */
@ParameterizedClass
@ValueSource(booleans = {false, true})
final class NewJobTest extends DeployedJobBase {

  private static final long TOMORROW_AT_THREE = ofHours(27).toMinutes();

  private final InterceptedStore store = new InterceptedStore();
  private final boolean atLeastOnce;

  NewJobTest(boolean atLeastOnce) {
    this.atLeastOnce = atLeastOnce;
    ttl = ofMinutes(1);
  }

  @Override
  LeaseProvider provider(String node) {
    return store.on(cluster.node(node));
  }

  private Singleton deployForThree(String node) {
    return deploy(node, atLeastOnce, it -> it.daily(LocalTime.of(3, 0), UTC));
  }

  private void failCalls(String... calls) {
    for (String call : calls) {
      store.replace(call, _ -> failedStage(new LeaseUnavailableException("no quorum")));
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "10.0.0.7"})
  void successorOfAnotherHolderRunsNoTickFromBeforeItsStart(String value) {
    time.advance(Duration.parse("PT3H40M"));
    Lease lock = cluster.node("old").lease(LeaseSettings.of(name, "old", ttl).withValue(value));
    assertThat(lock.acquire()).isCompletedWithValue(true);
    deployForThree("a");
    assertThat(lock.release()).isCompleted();

    time.advance(ofDays(1));

    assertThat(ticks).containsExactly(TOMORROW_AT_THREE);
    assertThat(log.messages()).isEmpty();
  }

  @Test
  void failedLookupBehindAHolderThatCannotSaveAddsNoTick() {
    time.advance(Duration.parse("PT3H40M"));
    failCalls("Checkpoint.saveAsync");
    deployForThree("a");
    failCalls("LeaseInspector.find", "Checkpoint.readAsync");
    deployForThree("b");
    cluster.crash("a");
    store.heal();

    time.advance(ofDays(1));

    assertThat(ticks).containsExactly(TOMORROW_AT_THREE);
  }

  @Test
  void tickAfterTheStartRunsOnceTheStoreIsReached() {
    var _ = cluster.node("a");
    cluster.disconnect("a");
    deployForThree("a");
    time.advance(ofHours(9));
    cluster.reconnect("a");

    time.advance(ofMinutes(10));

    assertThat(ticks).containsExactly(ofHours(3).toMinutes());
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void instanceThatOnlyWaitedRepeatsNoTickOfARemovedRecord(boolean firstLookupFails) {
    Singleton holder = deployForThree("a");
    if (firstLookupFails) {
      failCalls("Checkpoint.readAsync");
    }
    deployForThree("b");
    store.heal();
    time.advance(ofMinutes(1));
    cluster.disconnect("b");
    time.advance(ofHours(4));
    holder.close();
    assertThat(Jobs.of(cluster.node("operator"), this::now).remove(name))
        .isCompletedWithValueMatching(Jobs.Removal::done);
    cluster.reconnect("b");

    time.advance(ofDays(1));

    assertThat(nodes).isEqualTo(List.of("a", "b"));
    assertThat(ticks).containsExactly(ofHours(3).toMinutes(), TOMORROW_AT_THREE);
  }
}
