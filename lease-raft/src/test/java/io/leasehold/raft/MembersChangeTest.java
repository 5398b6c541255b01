package io.leasehold.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.LeaseIndeterminateException;
import io.leasehold.LeaseUnavailableException;
import io.leasehold.raft.internal.lease.ClientDriver;
import io.leasehold.raft.internal.meters.ClientMetrics;
import io.leasehold.raft.internal.runtime.ClientRuntime;
import io.leasehold.raft.internal.session.ClientSettings;
import io.leasehold.store.Member;
import io.leasehold.store.core.SessionId;
import io.leasehold.store.protocol.LeaseStore;
import io.leasehold.store.protocol.ProposeException;
import io.leasehold.time.VirtualTime;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.junit.jupiter.api.Test;

/** The exceptions of failed membership changes. */
final class MembersChangeTest {

  private final VirtualTime time = new VirtualTime();
  private final ManualStore store = new ManualStore(time);
  private final RaftLeases leases =
      new RaftLeases(
          store,
          new ClientRuntime(
              time,
              time,
              callback -> time.schedule(Duration.ZERO, callback),
              callback -> time.schedule(Duration.ZERO, callback),
              store::abort),
          () -> new SessionId(1, 1),
          new ClientSettings(
              ClientDriver.MARGIN,
              ClientDriver.REQUEST_TIMEOUT,
              ClientDriver.SESSION_TTL,
              ClientDriver.CLOSE_TIMEOUT,
              ClientDriver.CALLS_MAX),
          ClientMetrics.NONE,
          List.of());

  private Throwable failure(Function<LeaseStore, CompletionStage<Void>> request) {
    CompletionStage<Void> change = RaftLeases.internalsOf(leases).administer(request);
    time.advance(Duration.ZERO);
    return change.handle((_, failure) -> failure).toCompletableFuture().join();
  }

  @Test
  void rejectedChangeFailsAsUnavailable() {
    store.failMembersChanges(new ProposeException("n4 does not answer", true, null));

    assertThat(failure(replica -> replica.addMember(new Member("n4", "127.0.0.1", 7104))))
        .isInstanceOf(LeaseUnavailableException.class)
        .hasMessageContaining("n4 does not answer");
  }

  /** For example, the leader was killed during the change. */
  @Test
  void changeWithAnUnknownOutcomeFailsAsIndeterminate() {
    store.failMembersChanges(new ProposeException("check the member list", false, null));

    assertThat(failure(replica -> replica.addMember(new Member("n4", "127.0.0.1", 7104))))
        .isInstanceOf(LeaseIndeterminateException.class)
        .hasMessageContaining("check the member list");
    assertThat(failure(replica -> replica.removeMember("n3")))
        .isInstanceOf(LeaseIndeterminateException.class);
  }
}
