package io.leasehold.raft;

import static io.leasehold.raft.ClientFixture.PRINTER;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.leasehold.Checkpoint;
import io.leasehold.Lease;
import io.leasehold.LeaseSettings;
import io.leasehold.LeaseUnavailableException;
import io.leasehold.SavedCheckpoint;
import io.leasehold.UpgradePendingException;
import io.leasehold.raft.FakeMembers.Fault;
import io.leasehold.store.protocol.proto.ClientProtos.Read;
import io.leasehold.store.protocol.proto.ClientProtos.Request;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Future;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A remote client's checkpoints, on virtual time. */
final class RemoteCheckpointTest {

  private static final Duration MOMENT = Duration.ofMillis(20);
  private static final Duration TTL = Duration.ofSeconds(30);

  private final FakeMembers members = new FakeMembers();

  private RemoteLeases connect() {
    return members.connect(RemoteLeasesConfig.of("shop", "n1:1").withoutDiscovery());
  }

  private Lease held(RemoteLeases client, String name) {
    return members.held(client, name, TTL);
  }

  private static Checkpoint checkpointOf(Lease lease) {
    return lease.checkpoint(lease.fencingToken().orElseThrow());
  }

  @Test
  void aClosedGateGetsNoChangeUntilItOpens() {
    members.store.setGateOpen(false);
    Checkpoint checkpoint = checkpointOf(held(connect(), PRINTER));

    assertThatThrownBy(() -> members.result(checkpoint.saveAsync("the text")))
        .hasCauseInstanceOf(UpgradePendingException.class);
    assertThat(members.requests)
        .noneMatch(each -> each.getPropose().getBatch().toStringUtf8().contains("the text"));

    members.store.setGateOpen(true);
    members.result(checkpoint.saveAsync("the text"));
  }

  @Test
  void aReadTakesOneRoundTrip() {
    members.result(connect().inspector().findCheckpoint(PRINTER));

    assertThat(members.requests)
        .map(Request::getRead)
        .filteredOn(Read::hasFindCheckpoint)
        .hasSize(1);
  }

  @Test
  void aBacklogOfReadsOutlastsTheTimeoutOnlyWhileTheMemberResponds() {
    RemoteLeases client = connect();
    members.queryTime = Duration.ofMillis(500);
    List<CompletableFuture<Optional<SavedCheckpoint>>> reads =
        IntStream.range(0, 2_000)
            .mapToObj(i -> client.inspector().findCheckpoint("job/" + i).toCompletableFuture())
            .toList();
    members.time.advance(Duration.ofSeconds(11));
    assertThat(reads).allMatch(read -> read.state() == Future.State.SUCCESS);

    members.setAll(Fault.NOT_APPLYING);
    CompletionStage<?> unanswered = client.inspector().findCheckpoint(PRINTER);
    members.time.advance(Duration.ofSeconds(6));
    assertThat(unanswered.toCompletableFuture()).isCompletedExceptionally();
  }

  @Test
  void aFailedReadOfTheGateFailsTheSaveWithoutEffect() {
    Checkpoint checkpoint = checkpointOf(held(connect(), PRINTER));
    members.setAll(Fault.LAGGING);

    assertThatThrownBy(() -> members.result(checkpoint.saveAsync("1")))
        .cause()
        .isExactlyInstanceOf(LeaseUnavailableException.class)
        .hasMessageContaining("behind");
    members.setAll(Fault.NONE);
    assertThat(members.result(checkpoint.readAsync())).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void duringAPauseOnlyTheLeasesOwnReleaseAndReadWaitForItsSave(boolean afterTheRejection) {
    RemoteLeases client = connect();
    Lease lease = held(client, PRINTER);
    Lease other = held(client, "other");
    Checkpoint checkpoint = checkpointOf(lease);
    members.result(checkpoint.readAsync());
    members.setAll(Fault.OVERLOADED);
    CompletionStage<Void> saved = checkpoint.saveAsync("1");
    members.time.advance(afterTheRejection ? MOMENT : Duration.ZERO);
    CompletionStage<Optional<SavedCheckpoint>> read = checkpoint.readAsync();
    CompletionStage<Void> released = lease.release();

    members.result(other.release());
    members.time.advance(Duration.ofSeconds(1));
    assertThat(released.toCompletableFuture()).isNotDone();

    members.setAll(Fault.NONE);
    members.result(saved);
    members.result(released);
    assertThat(members.result(read)).map(SavedCheckpoint::text).contains("1");
  }

  @Test
  void manyHoldersReadAndSaveAtOnceAndAreListedInPages() {
    RemoteLeases client = connect();
    List<String> names = IntStream.range(0, 1_200).mapToObj("job/%04d"::formatted).toList();
    List<Lease> leases =
        names.stream().map(name -> client.lease(LeaseSettings.of(name, "a", TTL))).toList();
    leases.stream().map(Lease::acquire).toList().forEach(members::result);

    leases.stream()
        .map(RemoteCheckpointTest::checkpointOf)
        .map(each ->
            each.readAsync()
                .thenCompose(_ -> each.saveAsync("started"))
                .thenCompose(_ -> each.saveAsync("finished")))
        .toList()
        .forEach(members::result);

    assertThat(members.result(client.inspector().listCheckpoints("job/", "", 1_000)))
        .allMatch(saved -> saved.text().equals("finished"))
        .map(SavedCheckpoint::name)
        .isEqualTo(names.subList(0, 1_000));
    assertThat(members.result(client.inspector().listCheckpoints("job/", "job/0499", 1_000)))
        .map(SavedCheckpoint::name)
        .isEqualTo(names.subList(500, 1_200));
  }
}
