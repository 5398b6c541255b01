package io.leasehold.store.member.membership;

import static io.leasehold.testing.Waits.awaitAsserted;
import static io.leasehold.testing.Waits.awaitUntil;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.leasehold.store.FreeMembers;
import io.leasehold.store.Member;
import io.leasehold.store.config.StoreConfig;
import io.leasehold.store.member.StoreNode;
import io.leasehold.store.member.peers.PeerInfoService;
import io.leasehold.store.member.peers.TestChannels;
import io.leasehold.store.member.storage.PeerIdentity;
import io.leasehold.store.protocol.Release;
import io.leasehold.store.protocol.proto.IntroductionProto;
import io.leasehold.store.protocol.proto.IntroductionQuestionProto;
import io.leasehold.store.protocol.proto.RunProto;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import org.apache.ratis.thirdparty.io.grpc.CallOptions;
import org.apache.ratis.thirdparty.io.grpc.ManagedChannel;
import org.apache.ratis.thirdparty.io.grpc.Server;
import org.apache.ratis.thirdparty.io.grpc.ServerServiceDefinition;
import org.apache.ratis.thirdparty.io.grpc.netty.NettyServerBuilder;
import org.apache.ratis.thirdparty.io.grpc.stub.ClientCalls;
import org.apache.ratis.thirdparty.io.grpc.stub.ServerCalls;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The real node n1 beside n2, which sends the messages of a release that is too old. */
final class OutdatedMemberIT {

  private static final IntroductionQuestionProto ANONYMOUS =
      IntroductionQuestionProto.newBuilder().setHeedsBootstrap(true).build();

  private final List<Member> members = FreeMembers.three().subList(0, 2);
  private final ManagedChannel toN1 =
      TestChannels.from("n2", Optional.empty()).open(members.get(0));

  @TempDir Path root;

  @AfterEach
  void disconnect() {
    toN1.shutdownNow();
  }

  /** Bootstrap is on, because all addresses are on loopback. */
  private StoreNode startN1(List<Member> listed) {
    return StoreNode.start(StoreConfig.of("shop", "n1", listed, root));
  }

  /** An empty n2 of release 15 that is willing to bootstrap. */
  private IntroductionProto release15() {
    StoreConfig config = StoreConfig.of("shop", "n2", members, root);
    return IntroductionProto.newBuilder()
        .setPeer(PeerIdentity.create(config, "", new UUID(1, 1)).peer().toString())
        .setEntryFormat(2)
        .setChangedAt(-1)
        .setRun(RunProto.getDefaultInstance())
        .build();
  }

  private Server startN2(boolean hasMethod) throws IOException {
    var service = ServerServiceDefinition.builder("leasehold.Introductions");
    if (hasMethod) {
      service.addMethod(
          PeerInfoService.INTRODUCE,
          ServerCalls.asyncUnaryCall((_, response) -> {
            response.onNext(release15());
            response.onCompleted();
          }));
    }
    Member n2 = members.get(1);
    return NettyServerBuilder.forAddress(new InetSocketAddress(n2.host(), n2.port()))
        .addService(service.build())
        .build()
        .start();
  }

  private IntroductionProto askN1(IntroductionQuestionProto question) {
    return ClientCalls.blockingUnaryCall(
        toN1,
        PeerInfoService.INTRODUCE,
        CallOptions.DEFAULT.withDeadlineAfter(30, SECONDS),
        question);
  }

  private void assertWaitsWithoutConsent(StoreNode n1, String reason) {
    awaitAsserted(() -> assertThat(n1.status().toString()).contains(reason));
    IntroductionProto response = askN1(ANONYMOUS);
    assertThat(response.hasGroup()).isFalse();
    assertThat(response.getProposal()).isEmpty();
    assertThat(response.getRefusesBootstrap()).isTrue();
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void neitherNodeBootstrapsAfterAnOutdatedResponse(boolean hasMethod) throws IOException {
    Server n2 = startN2(hasMethod);
    try (StoreNode n1 = startN1(members)) {
      assertWaitsWithoutConsent(n1, hasMethod ? Release.COLD_UPGRADE : "another service");
    } finally {
      n2.shutdownNow();
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void neitherNodeBootstrapsAfterAnOutdatedQuestion(boolean heedsBootstrap) {
    IntroductionQuestionProto question =
        heedsBootstrap
            ? ANONYMOUS.toBuilder().setCaller(release15()).build()
            : IntroductionQuestionProto.getDefaultInstance();
    try (StoreNode n1 = startN1(members)) {
      assertThatThrownBy(() -> askN1(question)).hasMessageContaining(Release.COLD_UPGRADE);
      assertWaitsWithoutConsent(n1, ClusterBootstrap.OUTDATED_CALLER.why());
    }
  }

  @Test
  void memberOfRelease15IsRejectedAndOneOfRelease16IsNot() {
    IntroductionProto release16 = release15().toBuilder().setEntryFormat(3).build();
    try (StoreNode _ = startN1(members.subList(0, 1))) {
      assertThatThrownBy(() -> askN1(ANONYMOUS.toBuilder().setCaller(release15()).build()))
          .hasMessageContaining(Release.COLD_UPGRADE);
      assertThat(askN1(ANONYMOUS.toBuilder().setCaller(release16).build()).getEntryFormat())
          .isEqualTo(3);
    }
  }

  @Test
  void clusterRejectsAnOutdatedNode() throws IOException {
    Server n2 = startN2(true);
    try (StoreNode n1 = startN1(members.subList(0, 1))) {
      awaitUntil(() -> n1.status().leader().isPresent());

      assertThatThrownBy(() -> askN1(IntroductionQuestionProto.getDefaultInstance()))
          .hasMessageContaining(Release.COLD_UPGRADE);
      awaitAsserted(() ->
          assertThatThrownBy(
                  () -> n1.addMember(members.get(1)).toCompletableFuture().get(30, SECONDS))
              .hasMessageContaining(Release.COLD_UPGRADE));
    } finally {
      n2.shutdownNow();
    }
  }
}
