package io.leasehold.singleton;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.leasehold.LeaseProvider;
import io.leasehold.LeaseSettings;
import io.leasehold.memory.InMemoryCluster;
import io.leasehold.time.VirtualTime;
import java.lang.ref.WeakReference;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/** The warning for singletons that share a grant. */
final class DuplicateSingletonsTest extends JobTestBase {

  private Singleton startOn(LeaseProvider provider, String lease, String owner) {
    return start(Singleton.builder(provider, LeaseSettings.of(lease, owner, ttl)).timer(time));
  }

  @Test
  void duplicatesWaitAndGetOneWarningWithTheRemedy() {
    start(everyMinute("a"));
    start(builder("a"));
    start(builder("a"));

    assertThat(job.started()).isOne();
    assertThat(log.onlyMessage()).contains("one waits", "separate names");
  }

  @Test
  void duplicatesBehindADecoratorGetTheWarningWithoutTheLease() {
    start(builder("b"));
    LeaseProvider decorator = new InterceptedStore().on(cluster.node("a"));
    startOn(decorator, name, "a");
    startOn(decorator, name, "a");

    assertThat(log.onlyMessage()).contains("Two singletons");
  }

  @Test
  void restartGetsNoWarning() {
    Singleton singleton = start(builder("a"));
    var _ = singleton.stop();
    singleton.start();
    job.last().end();
    time.runDue();

    assertThat(job.started()).isEqualTo(2);
    assertThat(log.messages()).isEmpty();
  }

  @Test
  void replacementGetsNoWarningButItsDuplicateDoes() {
    Singleton old = start(builder("a"));
    Singleton replacement = builder("a").buildAsync(job);
    var _ = old.shutdown();
    job.last().end();
    replacement.start();
    old.close();
    assertThat(log.messages()).isEmpty();

    start(builder("a"));
    assertThat(log.onlyMessage()).contains("Two singletons");
  }

  @Test
  void otherProviderNameOrOwnerGetsNoWarning() {
    startOn(cluster.node("a"), name, "a");
    startOn(cluster.node("b"), name, "a");
    startOn(cluster.node("a"), name + "2", "a");
    startOn(cluster.node("a"), name, "b");

    assertThat(log.messages()).isEmpty();
  }

  @Test
  void providerThatIsNeverClosedCanBeCollected() {
    WeakReference<LeaseProvider> provider = abandonedProvider();

    await()
        .pollDelay(Duration.ZERO)
        .atMost(Duration.ofMinutes(1))
        .until(() -> {
          System.gc();
          return provider.get() == null;
        });
  }

  private WeakReference<LeaseProvider> abandonedProvider() {
    VirtualTime own = new VirtualTime();
    LeaseProvider provider = InMemoryCluster.onVirtualTime(own).node("a");
    Singleton.builder(provider, LeaseSettings.of(name, "a", ttl)).timer(own).startAsync(new Job());
    return new WeakReference<>(provider);
  }
}
