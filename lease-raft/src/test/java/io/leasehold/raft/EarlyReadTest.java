package io.leasehold.raft;

import static io.leasehold.raft.ClientFixture.PRINTER;
import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.Lease;
import io.leasehold.LeaseStatus;
import io.leasehold.LeaseUnavailableException;
import io.leasehold.internal.concurrent.Futures;
import io.leasehold.internal.provider.AcquireAndList;
import io.leasehold.lock.LeaseSemaphore;
import io.leasehold.lock.Permit;
import io.leasehold.lock.ReadWriteLease;
import io.leasehold.raft.FakeMembers.Fault;
import io.leasehold.store.protocol.proto.ClientProtos.Read;
import io.leasehold.store.protocol.proto.ClientProtos.Request;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Test;

/** A read that is sent before its barrier has committed stays linearizable. */
final class EarlyReadTest {

  private static final Duration MOMENT = Duration.ofMillis(20);
  private static final Duration WAIT = Duration.ofSeconds(15);

  private final FakeMembers members = new FakeMembers();

  private RemoteLeases connect(String member) {
    RemoteLeases client =
        members.connect(RemoteLeasesConfig.of("shop", member + ":1").withoutDiscovery());
    members.time.advance(MOMENT);
    return client;
  }

  private List<Read> queries() {
    return members.requests.stream().map(Request::getRead).filter(Read::hasFind).toList();
  }

  @Test
  void queryIsSentRightBehindItsBarrier() {
    RemoteLeases client = connect("n1");

    assertThat(members.result(client.inspector().find(PRINTER))).isEmpty();

    assertThat(queries()).map(Read::getAfterProposal).containsExactly(true);
  }

  @Test
  void responseFromBeforeTheBarrierIsDiscarded() {
    RemoteLeases client = connect("n1");
    Lease other = connect("n2").lease(ClientFixture.settings("other"));
    members.set("n1", Fault.STALLED);
    CompletionStage<Optional<LeaseStatus>> found = client.inspector().find(PRINTER);
    members.time.advance(MOMENT);
    members.result(other.acquire());

    members.set("n1", Fault.NONE);

    assertThat(members.result(found)).map(LeaseStatus::owner).hasValue("other");
    assertThat(queries()).map(Read::getAfterProposal).containsExactly(true, false);
  }

  @Test
  void responseCountsForNothingIfTheBarrierFails() {
    RemoteLeases client = connect("n1");
    members.setAll(Fault.STALLED);

    assertThat(failureOf(client.inspector().find(PRINTER)))
        .isInstanceOf(LeaseUnavailableException.class)
        .hasMessageContaining("No response to a read of the leases within");
  }

  @Test
  void earlyFailureIsRetriedAtTheBarriersIndex() {
    RemoteLeases client = connect("n1");
    members.set("n1", Fault.LAGGING);
    CompletionStage<Optional<LeaseStatus>> found = client.inspector().find(PRINTER);

    members.set("n1", Fault.NONE);

    assertThat(members.result(found)).isEmpty();
    assertThat(queries()).map(Read::getAfterProposal).containsExactly(true, false);
  }

  @Test
  void lockNeedsNoSecondPlaceAmongThePendingCommands() {
    RemoteLeases client = members.connect(RemoteLeasesConfig.of("shop", "n1:1").withCallsMax(1));
    ReadWriteLease lock =
        ReadWriteLease.of(client, ClientFixture.settings("a"), members.time, new Random(1));

    assertThat(members.result(lock.acquireReadAsync(WAIT)).checkAlive()).isTrue();
  }

  @Test
  void clientThatCannotReadTakesNoTicketAndSoonNoPermit() {
    LeaseSemaphore semaphore = semaphore(connect("n1"));
    Permit held = members.result(semaphore(connect("n2")).acquireAsync(WAIT));
    members.set("n1", Fault.NOT_APPLYING);

    assertThat(namesHeldDuring(semaphore.acquireAsync(WAIT)))
        .containsExactly(PRINTER + "/permits/0");
    members.result(held.release());
    assertThat(namesHeldDuring(semaphore.acquireAsync(WAIT))).isEmpty();
  }

  private List<String> namesHeldDuring(CompletionStage<Permit> call) {
    members.time.advance(Duration.ofSeconds(1));
    List<String> names =
        members.store.table().leases().stream().map(it -> it.lease().name()).toList();
    assertThat(failureOf(call)).isInstanceOf(LeaseUnavailableException.class);
    return names;
  }

  @Test
  void permitIsUnavailableAndNotIndeterminateWithoutAQuorum() {
    LeaseSemaphore semaphore = semaphore(connect("n1"));
    members.setAll(Fault.STALLED);

    assertThat(failureOf(semaphore.acquireAsync(WAIT)))
        .isInstanceOf(LeaseUnavailableException.class);
  }

  private LeaseSemaphore semaphore(RemoteLeases client) {
    return LeaseSemaphore.of(
        client, ClientFixture.settings("a"), 1, members.time, new Random(members.time.nanos()));
  }

  private Throwable failureOf(CompletionStage<?> call) {
    return members.result(call.handle((_, failure) -> Futures.unwrap(failure)));
  }

  @Test
  void listingIsRepeatedIfTheGrantFollowsItsBarrier() {
    RemoteLeases client = connect("n1");
    Lease first = client.lease(ClientFixture.settings("first"));
    members.result(first.acquire());
    AcquireAndList.Calls calls =
        AcquireAndList.of(client.inspector())
            .start(client.lease(ClientFixture.settings("next")), WAIT, "", "", 5);
    members.time.advance(MOMENT);

    members.result(first.release());

    assertThat(members.result(calls.granted())).isTrue();
    assertThat(members.result(calls.listing().get()))
        .map(LeaseStatus::owner)
        .containsExactly("next");
  }
}
