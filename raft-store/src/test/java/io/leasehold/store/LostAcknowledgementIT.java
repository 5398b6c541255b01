package io.leasehold.store;

import static io.leasehold.store.StoreCluster.LIMIT;
import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.store.StoreCluster.Client;
import io.leasehold.store.config.StoreConfig;
import io.leasehold.store.core.BatchReply;
import io.leasehold.store.member.StoreNode;
import java.lang.reflect.Field;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.thirdparty.io.grpc.Context;
import org.apache.ratis.util.CodeInjectionForTesting;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.ResourceLock;

/** A follower stores the leader's first entry, and the stream breaks before the response. */
@ResourceLock(LostAcknowledgementIT.RECEIVED)
@ResourceLock(RaftPort.WITHIN_APPEND)
final class LostAcknowledgementIT {

  static final String RECEIVED = "RaftServerImpl.appendEntries";

  @AfterEach
  void removeHooks() {
    CodeInjectionForTesting.remove(RECEIVED);
    CodeInjectionForTesting.remove(RaftPort.WITHIN_APPEND);
  }

  @Test
  void newLeaderStillBecomesReady(@TempDir Path root) {
    ThreadLocal<Boolean> hasEntries = ThreadLocal.withInitial(() -> false);
    AtomicBoolean lost = new AtomicBoolean();
    CodeInjectionForTesting.put(
        RECEIVED,
        (local, _, args) -> {
          hasEntries.set(
              local.toString().startsWith("lossy")
                  && ((AppendEntriesRequestProto) args[1]).getEntriesCount() > 0);
          return true;
        });
    CodeInjectionForTesting.put(
        RaftPort.WITHIN_APPEND,
        (_, _, _) -> {
          if (hasEntries.get() && !lost.get()) {
            resetCurrentStream();
            lost.set(true);
          }
          return true;
        });
    List<Member> members = List.of(FreeMembers.named("lossy1"), FreeMembers.named("lossy2"));

    // Long timeouts, because another election would hide the fault.
    try (StoreNode first = start(root, members, "lossy1", Duration.ofSeconds(2));
        StoreNode second = start(root, members, "lossy2", Duration.ofSeconds(30))) {
      assertThat(new Client(1).open(second, LIMIT).status()).isEqualTo(BatchReply.Status.APPLIED);
      assertThat(first.status().leader()).contains("lossy1");
      assertThat(lost).isTrue();
    }
  }

  /**
   * Resets the current gRPC stream. Throwing instead would tell the leader which request failed.
   */
  private static void resetCurrentStream() {
    try {
      Field call = Context.class.getDeclaredField("cancellableAncestor");
      call.setAccessible(true);
      ((Context.CancellableContext) call.get(Context.current())).cancel(new TimeoutException());
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException(e);
    }
  }

  private static StoreNode start(Path root, List<Member> members, String id, Duration timeout) {
    return StoreNode.start(
        StoreConfig.of("test", id, members, root.resolve(id))
            .withElectionTimeout(timeout, timeout.multipliedBy(2))
            .withCloseTimeout(Duration.ZERO));
  }
}
