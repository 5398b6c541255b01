package io.leasehold.store;

import static io.leasehold.store.StoreCluster.LIMIT;
import static io.leasehold.store.StoreCluster.get;
import static io.leasehold.testing.Waits.awaitAsserted;
import static io.leasehold.testing.Waits.awaitUntil;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.leasehold.store.StoreCluster.Client;
import io.leasehold.store.config.StoreConfig;
import io.leasehold.store.core.Command;
import io.leasehold.store.member.StoreNode;
import io.leasehold.store.member.connections.CallerGuard;
import io.leasehold.store.member.connections.MemberFailures;
import io.leasehold.testing.ZipFixtures;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.proto.RaftProtos.TransferLeadershipRequestProto;
import org.apache.ratis.proto.grpc.AdminProtocolServiceGrpc;
import org.apache.ratis.thirdparty.io.grpc.ManagedChannel;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.netty.NettyChannelBuilder;
import org.apache.ratis.thirdparty.io.grpc.stub.MetadataUtils;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The gate for log entries of format 3. Most tests start n1 and n2 on release 15's data. */
final class GateIT {

  private static final String GROUP = "111e0644-9967-3455-ac31-4eac2b8e7b06";
  private static final String N3 = "n3@4cf947bcd65f70a3321a";
  private static final Duration TTL = Duration.ofHours(1);

  private final List<Member> members = FreeMembers.three();

  @TempDir Path root;

  @Test
  void firstReadOfANewClusterFindsTheGateOpen() throws Exception {
    try (StoreCluster cluster = StoreCluster.start(root)) {
      assertThat(isOpenAfterBarrier(cluster.node("n3"))).isTrue();
      for (Member member : cluster.members()) {
        assertThat(isOpenAfterBarrier(cluster.node(member.id()))).isTrue();
        assertThat(directoryFormat(member.id())).isEqualTo(3);
      }
    }
  }

  @Test
  void memberOfRelease15KeepsTheGateClosedWithoutAWarningUntilItIsRemoved() throws Exception {
    try (Release15Member n3 = startN3();
        StoreCluster cluster = startOnOldData()) {
      assertClosed(cluster);
      awaitUntil(() -> cluster.leader().failureTolerance() == 1);
      assertThat(cluster.leader().status().warning()).isEmpty();
      assertThat(cluster.leader().status().memberWarnings()).isEmpty();
      assertThat(n3.newestFormat()).isBetween(1, 2);
      assertThat(n3.rejections()).isZero();

      get(cluster.leader().removeMember("n3"), LIMIT);

      awaitUntil(() -> isOpen(cluster.follower()));
      assertThat(n3.newestFormat()).isLessThan(3);
    }
  }

  @Test
  void memberThatIsDownKeepsTheGateClosed() throws Exception {
    try (StoreCluster cluster = startOnOldData()) {
      assertClosed(cluster);
    }
  }

  @Test
  void memberThatIsRolledBackAfterItsReportGetsNothingOfFormat3FromAnyLeader() throws Exception {
    try (Release15Member n3 = startN3();
        StoreCluster cluster = startOnOldData()) {
      new Client(11).open(cluster.leader(), TTL);
      awaitUntil(() -> n3.newestFormat() > 0);

      n3.report(3);
      awaitUntil(() -> isOpen(cluster.follower()) && n3.rejections() > 0);
      n3.report(2);
      StoreNode next = cluster.follower();
      awaitUntil(() -> get(next.transferLeadership(next.node()), LIMIT));

      awaitAsserted(() ->
          assertThat(next.status().memberWarnings())
              .containsEntry("n3", MemberFailures.BEFORE_GATE));
      assertThat(n3.newestFormat()).isLessThan(3);
      assertThat(next.failureTolerance()).isLessThan(1);
      assertThat(List.of(directoryFormat("n1"), directoryFormat("n2"))).containsOnly(3);
      assertThatThrownBy(() -> callAsRelease15(cluster.member("n1")))
          .hasMessageContaining(MemberFailures.BEFORE_GATE);
    }
  }

  @Test
  void nodeOfRelease15CannotBeAddedAfterTheGate() throws Exception {
    StoreConfig config = StoreConfig.of("fixture", "n1", members.subList(0, 1), root);
    try (Release15Member _ = startN3();
        StoreNode n1 = SingleNodes.start(config)) {
      assertThat(isOpenAfterBarrier(n1)).isTrue();

      assertThatThrownBy(() -> get(n1.addMember(members.get(2)), LIMIT))
          .hasMessageContaining("n3 cannot be added, because it " + MemberFailures.BEFORE_GATE);
      assertThat(n1.status().members()).hasSize(1);
    }
  }

  private void assertClosed(StoreCluster cluster) throws Exception {
    for (StoreNode node : cluster.nodes()) {
      assertThat(isOpenAfterBarrier(node)).isFalse();
      Client client = new Client(11 + cluster.nodes().indexOf(node));
      client.open(node, TTL);
      var save = client.batch(new Command.SaveCheckpoint("any", 1, "text", false));
      awaitAsserted(() ->
          assertThatThrownBy(() -> get(node.propose(save, 0), LIMIT))
              .hasMessageContaining("checkpoints need all members on release 16"));
      assertThat(directoryFormat(node.node())).isEqualTo(2);
    }
  }

  private StoreCluster startOnOldData() throws IOException {
    ZipFixtures.unpack(GateIT.class, "cluster-0a41003.zip", root);
    StoreCluster cluster = new StoreCluster("fixture", root, members, config -> config);
    cluster.start("n1");
    cluster.start("n2");
    return cluster;
  }

  private Release15Member startN3() throws IOException {
    return new Release15Member(members.get(2), N3, GROUP);
  }

  /** Calls a method for members, with the headers of release 15. */
  private static void callAsRelease15(Member member) {
    Metadata headers = new Metadata();
    headers.put(CallerGuard.FROM, N3);
    ManagedChannel channel =
        NettyChannelBuilder.forAddress(member.host(), member.port())
            .proxyDetector(_ -> null)
            .usePlaintext()
            .intercept(MetadataUtils.newAttachHeadersInterceptor(headers))
            .build();
    try {
      AdminProtocolServiceGrpc.newBlockingStub(channel)
          .withDeadlineAfter(LIMIT.toSeconds(), TimeUnit.SECONDS)
          .transferLeadership(TransferLeadershipRequestProto.getDefaultInstance());
    } finally {
      channel.shutdownNow();
    }
  }

  private int directoryFormat(String node) throws IOException {
    return Files.readAllLines(root.resolve(node).resolve("node.properties")).stream()
        .filter(line -> line.startsWith("format="))
        .mapToInt(line -> Integer.parseInt(line.substring("format=".length())))
        .findFirst()
        .orElseThrow();
  }

  private static boolean isOpen(StoreNode node) throws Exception {
    return get(node.readAt(0), LIMIT).findCheckpoint("any").isGateOpen();
  }

  private static boolean isOpenAfterBarrier(StoreNode node) throws Exception {
    return StoreCluster.checkpoints(node).isGateOpen();
  }
}
