package io.leasehold.raft.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.Lease;
import io.leasehold.LeaseSettings;
import io.leasehold.LeaseStatus;
import io.leasehold.raft.internal.lease.ClientDriver;
import io.leasehold.store.core.SessionId;
import io.leasehold.store.protocol.ClientProtocol;
import io.leasehold.store.protocol.proto.ClientProtos.Response;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** A remote client's lookups through the leader of three members. */
final class LookupsTest {

  private static final Duration MOMENT = Duration.ofMillis(50);

  private final World world = new World(1);
  private final SimulatedNetwork network = new SimulatedNetwork(world);
  private final SimulatedGroup group =
      new SimulatedGroup(world, network, List.of("n1", "n2", "n3"));
  private final List<Response> responses = new ArrayList<>();
  private final ClientDriver client = connect();

  private ClientDriver connect() {
    group.members().forEach(member -> group.start(new SimulatedProcess(world, member, 0, 1, 0)));
    world.advance(Duration.ofMillis(500));
    ClientDriver started =
        SimulatedDialer.startClient(
            group, new SimulatedProcess(world, "c1", 0, 1, 0), ClientDriver.Options.DEFAULT);
    world.advance(Duration.ofMillis(500));
    group.members().forEach(member -> group.port(member).tap = responses::add);
    return started;
  }

  private List<CompletionStage<Optional<LeaseStatus>>> findAll(int count, String prefix) {
    return IntStream.range(0, count).mapToObj(i -> client.inspector().find(prefix + i)).toList();
  }

  @Test
  void concurrentLookupsShareRequestsAndWriteNoEntry() {
    long entries = group.log().size();

    var found = findAll(1 + ClientProtocol.LOOKUPS_MAX + 3, "job-");
    world.advance(MOMENT);

    assertThat(found).allSatisfy(it -> assertThat(it).isCompletedWithValue(Optional.empty()));
    assertThat(group.log().size()).isEqualTo(entries);
    assertThat(responses)
        .map(it -> it.getLookups().getResultsCount())
        .containsExactlyInAnyOrder(1, ClientProtocol.LOOKUPS_MAX, 3);
  }

  @Test
  void lookupsOfLongNamesStayWithinTheSizeOfARequest() {
    var found = findAll(40, "\u00fc".repeat(200));
    world.advance(MOMENT);

    assertThat(found).allSatisfy(it -> assertThat(it).isCompletedWithValue(Optional.empty()));
    assertThat(responses).allMatch(it -> it.getLookups().hasConfirmedIndex());
  }

  @Test
  void burstBeyondTheLimitTakesBarriers() {
    long entries = group.log().size();

    var found = findAll(1_000, "job-");
    world.advance(Duration.ofMillis(500));

    assertThat(found).allSatisfy(it -> assertThat(it).isCompletedWithValue(Optional.empty()));
    assertThat(group.log().size()).isGreaterThan(entries);
  }

  @Test
  void lookupFollowsAReleaseThatWasNotAwaited() {
    Lease lease = client.lease(LeaseSettings.of("job", "a", Duration.ofSeconds(30)));
    CompletionStage<Boolean> granted = lease.acquire();
    world.advance(MOMENT);
    assertThat(granted).isCompletedWithValue(true);
    group.setBehaviour(new SimulatedGroup.Behaviour(20_000_000, 20_000_000, 0, 0, 0));

    var _ = lease.release();
    CompletionStage<Optional<LeaseStatus>> found = client.inspector().find("job");
    world.advance(MOMENT.multipliedBy(4));

    assertThat(found).isCompletedWithValue(Optional.empty());
  }

  @Test
  void lookupWithoutAResponseFailsAtTheRequestTimeout() {
    group.members().forEach(member -> network.cut(member, "c1"));

    var found = findAll(2, "job-");
    world.advance(ClientDriver.Options.DEFAULT.requestTimeout().plus(MOMENT));

    assertThat(found).allSatisfy(it -> assertThat(it).isCompletedExceptionally());
  }

  @Test
  void closeEndsTheLookupsThatAwaitAConfirmation() {
    SimulatedReplica leader = group.replica(group.leader().orElseThrow());
    SimulatedProcess process = leader.process();
    ClientDriver member =
        new ClientDriver(
            new SimulatedStore(group, leader),
            process,
            process,
            process,
            () -> new SessionId(1, 1),
            ClientDriver.Options.DEFAULT);
    world.advance(MOMENT);
    holdMessagesBetweenMembers();
    var found = List.of(member.inspector().find("a"), member.inspector().find("b"));
    world.advance(MOMENT);
    assertThat(found).allSatisfy(it -> assertThat(it).isNotDone());

    var _ = member.close();
    world.advance(MOMENT);

    assertThat(found).allSatisfy(it -> assertThat(it).isCompletedExceptionally());
  }

  private void holdMessagesBetweenMembers() {
    for (String from : group.members()) {
      group.members().stream().filter(to -> !to.equals(from)).forEach(to -> network.hold(from, to));
    }
  }

  @Test
  void lookupsTakeBarriersAfterAFailedConfirmationAndThenReturnToConfirmations() {
    holdMessagesBetweenMembers();
    var first = findAll(2, "job-");
    world.advance(Duration.ofMillis(450));
    assertThat(responses).noneMatch(it -> it.getLookups().hasConfirmedIndex());
    network.healAll();
    world.advance(Duration.ofSeconds(2));
    assertThat(first).allSatisfy(it -> assertThat(it).isCompletedWithValue(Optional.empty()));
    assertThat(responses).noneMatch(it -> it.getLookups().hasConfirmedIndex());

    var later = findAll(1, "job-");
    world.advance(MOMENT);

    assertThat(later.getFirst()).isCompletedWithValue(Optional.empty());
    assertThat(responses).anyMatch(it -> it.getLookups().hasConfirmedIndex());
  }
}
