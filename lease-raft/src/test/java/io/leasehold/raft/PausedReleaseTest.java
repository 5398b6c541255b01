package io.leasehold.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.Lease;
import io.leasehold.LeaseLost;
import io.leasehold.raft.internal.lease.ClientDriver;
import java.lang.reflect.Field;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A caller that pauses inside {@link Lease#release()}, while the strand continues. */
final class PausedReleaseTest {

  enum Pause {
    BEFORE_QUEUEING,
    AFTER_QUEUEING
  }

  private final ClientFixture client = new ClientFixture();
  private final Lease lease = client.held();
  private final PausingQueue queue = new PausingQueue();

  /** No injected object is called at the point of the pause, so the strand's queue is replaced. */
  @BeforeEach
  void replaceQueue() throws ReflectiveOperationException {
    Object runtime = field(ClientDriver.class, "runtime").get(client.holder);
    Object strand = field(runtime.getClass(), "strand").get(runtime);
    field(strand.getClass(), "queue").set(strand, queue);
  }

  @ParameterizedTest
  @EnumSource
  void releaseUndoesAnAcquireThatWaitedForTheStrand(Pause pause) {
    queue.busy = true;
    CompletionStage<Boolean> acquired = lease.acquire();

    release(pause, () -> queue.busy = false);

    assertThat(client.result(acquired)).isTrue();
    assertReleased();
  }

  @ParameterizedTest
  @EnumSource
  void releaseUndoesAnAcquireThatWaitedForTheStore(Pause pause) {
    client.store.holdProposals();
    CompletionStage<Boolean> acquired = lease.acquire();

    release(pause, client.store::resumeProposals);

    assertThat(client.result(acquired)).isTrue();
    assertReleased();
  }

  @ParameterizedTest
  @EnumSource
  void releaseSparesTheAcquireOfAThreadThatSawTheGrantEnd(Pause pause) {
    long token = client.tokenInStore();
    boolean[] acquired = {false};
    Runnable acquireOnceEnded =
        () -> {
          client.advance(ClientFixture.INTERVAL);
          if (!acquired[0] && !lease.checkAlive()) {
            acquired[0] = true;
            var _ = lease.acquire();
            client.advance(ClientFixture.INTERVAL);
          }
        };

    release(pause, acquireOnceEnded);
    acquireOnceEnded.run();

    assertThat(client.tokenInStore()).isGreaterThan(token);
    assertThat(lease.fencingToken()).hasValue(client.tokenInStore());
    client.assertNothingLost();
  }

  @Test
  void pausePastTheDeadlineIsReportedAsALoss() {
    release(Pause.AFTER_QUEUEING, () -> client.pauseProcess(ClientFixture.VALIDITY));

    client.assertLost(LeaseLost.Reason.UNREACHABLE);
    assertThat(client.holderInStore()).isEmpty();
  }

  private void release(Pause pause, Runnable meanwhile) {
    queue.pause = pause;
    queue.meanwhile =
        () -> {
          meanwhile.run();
          client.advance(ClientFixture.INTERVAL);
        };
    CompletionStage<Void> released = lease.release();
    client.advance(ClientFixture.INTERVAL);
    client.result(released);
  }

  private void assertReleased() {
    assertThat(client.holderInStore()).isEmpty();
    assertThat(lease.checkAlive()).isFalse();
    client.assertNothingLost();
  }

  private static Field field(Class<?> type, String name) throws NoSuchFieldException {
    Field field = type.getDeclaredField(name);
    field.setAccessible(true);
    return field;
  }

  /** Runs an action around the next addition. While busy, it hides its tasks from the strand. */
  private static final class PausingQueue extends ConcurrentLinkedQueue<Runnable> {
    boolean busy;
    Pause pause = Pause.BEFORE_QUEUEING;
    Runnable meanwhile = () -> {};

    @Override
    public boolean add(Runnable task) {
      Runnable action = meanwhile;
      meanwhile = () -> {};
      if (pause == Pause.BEFORE_QUEUEING) {
        action.run();
        super.add(task);
      } else {
        super.add(task);
        action.run();
      }
      return true;
    }

    @Override
    public boolean isEmpty() {
      return busy || super.isEmpty();
    }
  }
}
