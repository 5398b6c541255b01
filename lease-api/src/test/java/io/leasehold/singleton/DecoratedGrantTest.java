package io.leasehold.singleton;

import static io.leasehold.testing.Proxies.proxy;
import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.Lease;
import io.leasehold.LeaseProvider;
import io.leasehold.LeaseSettings;
import io.leasehold.memory.InMemoryCluster;
import java.time.Duration;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Singletons on decorators that do more than forward {@link Lease#fencingToken()}. */
final class DecoratedGrantTest extends JobTestBase {

  enum Decorator {
    FORWARDS_WHILE_HELD,
    READS_LEADER_FIRST,
    BOTH,
    FORWARDS_WHILE_HELD_AND_READS_LEADER_LAST,
    FORWARDS_TOKEN_AND_DEADLINE_WHILE_HELD,
    FORWARDS_ON_ANOTHER_THREAD
  }

  private final Job otherNode = new Job();

  @ParameterizedTest
  @EnumSource
  void replacementWaitsForTheOldTask(Decorator kind) {
    LeaseProvider provider = decorated(kind);

    assertReplacementWaits(startOn(provider, name), provider);
  }

  @ParameterizedTest
  @EnumSource
  void replacementBehindAnotherDecoratorWaitsForTheOldTask(Decorator kind) {
    assertReplacementWaits(startOn(decorated(kind), name), decorated(kind));
  }

  @ParameterizedTest
  @EnumSource
  void singletonOfAnotherStoreDoesNotWait(Decorator kind) {
    var _ = startOn(decorated(kind), name);

    var _ = startOn(InMemoryCluster.onVirtualTime(time).node("a"), name);

    assertThat(job.started()).isEqualTo(2);
  }

  @ParameterizedTest
  @EnumSource(names = {"READS_LEADER_FIRST", "FORWARDS_TOKEN_AND_DEADLINE_WHILE_HELD"})
  void undecoratedReplacementWaitsForTheOldTask(Decorator kind) {
    assertReplacementWaits(startOn(decorated(kind), name), cluster.node("a"));
  }

  @Test
  void decoratedReplacementWaitsForTheOldTask() {
    assertReplacementWaits(
        startOn(cluster.node("a"), name), decorated(Decorator.READS_LEADER_FIRST));
  }

  @ParameterizedTest
  @EnumSource
  void singletonOfAnotherNameDoesNotDelayTheRelease(Decorator kind) {
    LeaseProvider provider = decorated(kind);
    var _ = startOn(provider, name + "-other");
    var unusedClose = startOn(provider, name).shutdown();
    builder("b").startAsync(otherNode);

    assertThat(startsOnTheOtherNodeAfter(job.last())).isEqualTo(1);
  }

  private void assertReplacementWaits(Singleton old, LeaseProvider ofReplacement) {
    Job.Run first = job.last();
    var unusedClose = old.shutdown();
    var _ = startOn(ofReplacement, name);
    assertThat(job.started()).isOne();
    assertThat(first.context.isHeld()).isTrue();

    first.end();
    time.runDue();
    assertThat(job.started()).isEqualTo(2);
    assertThat(job.last().context.checkAlive()).isTrue();
  }

  private int startsOnTheOtherNodeAfter(Job.Run run) {
    time.runDue();
    run.end();
    time.runDue();
    return otherNode.started();
  }

  private Singleton startOn(LeaseProvider provider, String leaseName) {
    return start(Singleton.builder(provider, LeaseSettings.of(leaseName, "a", ttl)).timer(time));
  }

  private LeaseProvider decorated(Decorator kind) {
    return proxy(
        LeaseProvider.class,
        (_, method, arguments) -> {
          Object result = method.invoke(cluster.node("a"), arguments);
          return result instanceof Lease lease ? decorate(lease, kind) : result;
        });
  }

  private Lease decorate(Lease lease, Decorator kind) {
    Lease leader = cluster.node("a").lease(LeaseSettings.of("leader", "a", ttl));
    return proxy(
        Lease.class,
        (_, method, arguments) -> {
          if (kind == Decorator.FORWARDS_ON_ANOTHER_THREAD
              && Set.of("fencingToken", "remaining", "onLost").contains(method.getName())) {
            var call = new FutureTask<>(() -> method.invoke(lease, arguments));
            Thread.startVirtualThread(call);
            return call.get();
          }
          if (kind == Decorator.FORWARDS_TOKEN_AND_DEADLINE_WHILE_HELD
              && method.getName().equals("remaining")) {
            return lease.checkAlive() ? lease.remaining() : Duration.ZERO;
          }
          if (!method.getName().equals("fencingToken")) {
            return method.invoke(lease, arguments);
          }
          if (kind == Decorator.READS_LEADER_FIRST || kind == Decorator.BOTH) {
            var _ = leader.fencingToken();
          }
          boolean forwards = kind == Decorator.READS_LEADER_FIRST || lease.checkAlive();
          OptionalLong token = forwards ? lease.fencingToken() : OptionalLong.empty();
          if (kind == Decorator.FORWARDS_WHILE_HELD_AND_READS_LEADER_LAST) {
            var _ = leader.fencingToken();
          }
          return token;
        });
  }
}
