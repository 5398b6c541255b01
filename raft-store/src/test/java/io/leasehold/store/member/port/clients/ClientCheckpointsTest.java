package io.leasehold.store.member.port.clients;

import static io.leasehold.store.member.port.clients.Requests.read;
import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.SavedCheckpoint;
import io.leasehold.internal.job.JobRecord;
import io.leasehold.internal.job.JobRequest;
import io.leasehold.internal.job.PauseSwitch;
import io.leasehold.store.core.Batch;
import io.leasehold.store.core.Command;
import io.leasehold.store.core.Reply;
import io.leasehold.store.core.StoreMemory;
import io.leasehold.store.core.StoreState;
import io.leasehold.store.member.port.admission.Accounts;
import io.leasehold.store.member.port.admission.Rights;
import io.leasehold.store.protocol.AuditLog;
import io.leasehold.store.protocol.codec.ClientCodec;
import io.leasehold.store.protocol.proto.ClientProtos.Failure;
import io.leasehold.store.protocol.proto.ClientProtos.Read;
import io.leasehold.store.protocol.proto.ClientProtos.Response;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A client's rights and limits for checkpoints. */
final class ClientCheckpointsTest {

  private static final Reply CHANGED = new Reply.CheckpointChanged();

  private final FakeMember member =
      new FakeMember(config ->
          config
              .withRevokers(Set.of("ops"))
              .withPrefixes(Map.of("shop", Set.of("shop/"), "ops", Set.of(""))));
  private final FakeClient shop = member.connect(Optional.of("shop"), "a").open();
  private final FakeClient ops =
      member.connect(Optional.of("ops"), Rights.TOOL_PREFIX + "b").open();

  @BeforeEach
  void openTheGate() {
    member.apply(Batch.ofStore(List.of(new Command.OpenGate())));
  }

  private static Reply save(FakeClient client, String name) {
    return save(client, name, "x");
  }

  private static Reply save(FakeClient client, String name, String text) {
    long token = client.hold(name);
    return client
        .call(
            new Command.SaveCheckpoint(name, token, text, false), new Command.Release(name, token))
        .getFirst();
  }

  private Response page(String prefix, int limit) {
    return shop.ask(
        read(
            Read.newBuilder()
                .setCheckpointPage(Read.Page.newBuilder().setPrefix(prefix).setLimit(limit))));
  }

  @Test
  void clientReadsOnlyTheCheckpointsUnderItsPrefixes() {
    assertThat(List.of(save(ops, "bank/a"), save(ops, "shop/a"))).containsOnly(CHANGED);

    assertThat(ClientCodec.checkpoints(page("", 9).getCheckpoints()).checkpoints())
        .map(SavedCheckpoint::name)
        .containsExactly("shop/a");
    assertThat(page("bank/", 9).getFailure().getCode()).isEqualTo(Failure.Code.DENIED);
    assertThat(shop.ask(read(Read.newBuilder().setFindCheckpoint("bank/a"))).getFailure().getCode())
        .isEqualTo(Failure.Code.DENIED);
    assertThat(page("", 1_001).getFailure().getMessage())
        .isEqualTo("the page size must be 1 to 1000: 1001");
  }

  @Test
  void deletingTheCheckpointOfAFreeLeaseNeedsTheRightToRevoke() {
    Command discard = new Command.DiscardCheckpoint("shop/a", "unused");
    save(shop, "shop/a");

    assertThat(shop.call(discard).toString()).contains("has no right", "client-revokers");
    assertThat(ops.call(discard)).containsExactly(CHANGED);
  }

  @Test
  void requestToAJobNeedsTheRightToRevokeButItsRecordDoesNot() {
    for (String request :
        List.of(new JobRequest.Remove(false).text(), JobRequest.TAG + "9 later")) {
      assertThat(save(shop, "shop/a/request", request).toString())
          .contains("has no right to change a job", "client-revokers");
      assertThat(save(ops, "shop/a/request", request)).isEqualTo(CHANGED);
    }
    assertThat(save(shop, "shop/a", JobRecord.TAG + "1")).isEqualTo(CHANGED);
  }

  @Test
  void pauseAndResumeNeedTheRightToRevoke() {
    for (boolean paused : List.of(true, false)) {
      String text = new PauseSwitch(paused, Instant.EPOCH, "ann", 0).text();
      assertThat(save(shop, "shop/a/pause", text).toString()).contains("no right to change a job");
      assertThat(save(ops, "shop/a/pause", text)).isEqualTo(CHANGED);
    }
  }

  @Test
  void onlyTheNameAndTheTagTogetherMakeASaveAChangeOfAJob() {
    String request = new JobRequest.Remove(false).text();
    for (String name : List.of("shop/a", "shop/a/position", "shop/request/a", "shop/arequest")) {
      assertThat(save(shop, name, request)).as(name).isEqualTo(CHANGED);
      assertThat(AuditLog.isAudited(new Command.SaveCheckpoint(name, 1, request, false))).isFalse();
    }
    assertThat(save(shop, "shop/a/request", "17")).isEqualTo(CHANGED);
    assertThat(save(shop, "shop/a/pause", "17")).isEqualTo(CHANGED);
  }

  @Test
  void nearlyFullStoreKeepsItsReserveFromApplicationsButReplacesTheirCheckpoints() {
    save(shop, "shop/old");
    member.totals =
        Optional.of(
            StoreState.INITIAL.with(
                new StoreMemory(
                    true, Accounts.STORE_CHECKPOINTS_MAX, 0, StoreMemory.CLOSED.ttls())));

    assertThat(save(shop, "shop/new").toString()).contains("near its limit of 1000000 checkpoints");
    assertThat(save(shop, "shop/old")).isEqualTo(CHANGED);
    assertThat(save(ops, "shop/new")).isEqualTo(CHANGED);
  }
}
