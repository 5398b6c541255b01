package io.leasehold.singleton;

import static io.leasehold.testing.Proxies.proxy;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.Lease;
import io.leasehold.LeaseProvider;
import io.leasehold.LeaseSettings;
import java.lang.reflect.InvocationHandler;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Singletons of one provider, name and owner run one task at a time, and never end its grant. */
final class SharedGrantTest extends JobTestBase {

  private final Job otherNode = new Job();

  /** Actions that run once, before the next call of the lease method with that name. */
  private final Map<String, Runnable> before = new HashMap<>();

  private boolean acquireHangs;

  /** While set, acquires and releases wait here, as on a busy strand. */
  private @Nullable List<Callable<?>> queuedCalls;

  @Test
  void replacementWaitsForTheOldTickInItsGrace() {
    Singleton old = start(everyMinute("a").shutdownGrace(ofSeconds(30)));
    var closed = old.shutdown();
    Singleton replacement = start(builder("a"));
    time.advance(ofSeconds(29));
    assertThat(replacement.statistics().waiting()).isTrue();

    assertNextTaskWaitsForTheEndOf(job.last());
    assertThat(closed.toCompletableFuture()).isCompleted();
    assertThat(log.messages()).isEmpty();
  }

  @Test
  void replacementStartedByAStuckTaskWaitsForIt() {
    Singleton old = start(builder("a"));
    job.last().context.onCancel(builder("a").buildAsync(job)::start);
    var _ = old.shutdown();
    time.advance(ofMinutes(5));

    assertNextTaskWaitsForTheEndOf(job.last());
  }

  @Test
  void replacementBehindAnotherDecoratorWaits() {
    var _ = start(builderOn(intercepted())).shutdown();
    start(builderOn(intercepted()));

    assertNextTaskWaitsForTheEndOf(job.last());
  }

  @Test
  void duplicateWaitsUntilTheOtherEnds() {
    start(builder("a"));
    start(builder("a"));
    time.advance(ofMinutes(5));

    assertNextTaskWaitsForTheEndOf(job.last());
  }

  @Test
  void duplicatesThatQueuedTogetherRunOneTask() {
    builder("b").startAsync(otherNode);
    start(builder("a"));
    start(builder("a"));
    end(otherNode.last());
    time.advance(ofMinutes(5));

    assertThat(job.started()).isOne();
    assertThat(job.last().context.checkAlive()).isTrue();
  }

  @Test
  void duplicateJobsRunNoTicksSideBySide() {
    start(everyMinute("a"));
    start(everyMinute("a"));
    time.advance(ofMinutes(5));

    assertThat(job.started()).isOne();
  }

  @Test
  void replacementClosedWhileCompetingLeavesTheGrantToTheOldTask() {
    LeaseProvider provider = intercepted();
    var _ = start(builderOn(provider)).shutdown();
    queueOtherNode();
    acquireHangs = true;
    var closed = start(builderOn(provider)).shutdown();
    time.runDue();

    assertThat(job.started()).isEqualTo(1);
    assertThat(closed.toCompletableFuture()).isCompleted();
    assertHeldUntilTheEndOf(job.last());
  }

  @Test
  void replacementOfATaskThatIsStuckOnAnEarlierGrantLeavesTheLeaseToOtherNodes() {
    var _ = start(builder("a")).shutdown();
    var unusedRelease = cluster.node("a").lease(LeaseSettings.of(name, "a", ttl)).release();
    start(builder("a"));
    queueOtherNode();

    assertThat(job.started()).isOne();
    assertThat(otherNode.started()).isOne();
  }

  @Test
  void grantThatArrivesWhileAnotherTaskIsStuckIsReleased() {
    LeaseProvider provider = intercepted();
    before.put(
        "acquire",
        () -> {
          start(builder("a"));
          var _ = cluster.node("a").lease(LeaseSettings.of(name, "a", ttl)).release();
        });
    start(builderOn(provider));
    queueOtherNode();

    assertThat(job.started()).isOne();
    assertThat(otherNode.started()).isOne();
  }

  @Test
  void replacementGrantedDuringTheReleaseStartsOnTheNextGrant() {
    LeaseProvider provider = intercepted();
    var _ = start(builderOn(provider)).shutdown();
    before.put("release", () -> start(builderOn(provider)));
    end(job.last());
    queueOtherNode();

    assertThat(job.started()).isEqualTo(2);
    assertHeldUntilTheEndOf(job.last());
  }

  @Test
  void taskDoesNotStartOnAGrantThatAQueuedReleaseWillEnd() throws Exception {
    LeaseProvider provider = intercepted();
    List<Callable<?>> calls = new ArrayList<>();
    queuedCalls = calls;
    start(builderOn(provider));
    var _ = start(builderOn(provider)).shutdown();

    while (!calls.isEmpty()) {
      var unusedStage = calls.removeFirst().call();
      time.advance(ttl); // long enough for the periodic check to see the grant
    }
    queuedCalls = null;
    queueOtherNode();

    assertThat(job.started()).isEqualTo(1);
    assertHeldUntilTheEndOf(job.last());
  }

  private void queueOtherNode() {
    builder("b").startAsync(otherNode);
    time.runDue();
  }

  private void end(Job.Run run) {
    run.end();
    time.runDue();
  }

  private void assertNextTaskWaitsForTheEndOf(Job.Run run) {
    assertThat(job.started()).isOne();
    assertThat(run.context.isHeld()).isTrue();
    end(run);
    assertThat(job.started()).isEqualTo(2);
    assertThat(job.last().context.checkAlive()).isTrue();
    assertThat(job.last().context.fencingToken()).isGreaterThan(run.context.fencingToken());
  }

  private void assertHeldUntilTheEndOf(Job.Run run) {
    assertThat(otherNode.started()).as("starts on the other node").isZero();
    assertThat(run.context.isHeld()).isTrue();
    end(run);
    assertThat(otherNode.started()).isEqualTo(1);
  }

  private Singleton.Builder builderOn(LeaseProvider provider) {
    return Singleton.builder(provider, LeaseSettings.of(name, "a", ttl)).timer(time);
  }

  private LeaseProvider intercepted() {
    return intercept(LeaseProvider.class, cluster.node("a"));
  }

  private <T> T intercept(Class<T> type, T target) {
    InvocationHandler handler =
        (_, method, arguments) -> {
          Runnable action = before.remove(method.getName());
          if (action != null) {
            action.run();
          }
          if (acquireHangs && method.getName().equals("acquire")) {
            return new CompletableFuture<Boolean>();
          }
          if (queuedCalls != null && Set.of("acquire", "release").contains(method.getName())) {
            CompletableFuture<Object> queued = new CompletableFuture<>();
            queuedCalls.add(() ->
                ((CompletionStage<?>) method.invoke(target, arguments))
                    .thenAccept(queued::complete));
            return queued;
          }
          Object result = method.invoke(target, arguments);
          return result instanceof Lease lease ? intercept(Lease.class, lease) : result;
        };
    return proxy(type, handler);
  }
}
