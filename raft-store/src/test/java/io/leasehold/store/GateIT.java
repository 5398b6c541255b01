package io.leasehold.store;

import static io.leasehold.store.StoreCluster.LIMIT;
import static io.leasehold.store.StoreCluster.get;
import static io.leasehold.testing.Waits.awaitAsserted;
import static io.leasehold.testing.Waits.awaitUntil;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.leasehold.store.StoreCluster.Client;
import io.leasehold.store.core.Placeholders;
import io.leasehold.store.member.StoreNode;
import io.leasehold.store.member.connections.CallerGuard;
import io.leasehold.store.member.membership.MemberWatch;
import io.leasehold.store.protocol.Release;
import io.leasehold.testing.RecordedLog;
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
  void majorityOpensTheGateBeforeItsFirstBatch() throws Exception {
    try (StoreCluster cluster = startOnOldData()) {
      for (StoreNode node : cluster.nodes()) {
        assertThat(isOpenAfterBarrier(node)).isTrue();
        assertThat(directoryFormat(node.node())).isEqualTo(3);
      }
    }
  }

  @Test
  void memberThatNamesItselfTheLeaderAcceptsABatch() throws Exception {
    try (StoreCluster cluster = startOnOldData()) {
      StoreNode leader = cluster.leader();

      long index = get(leader.propose(Placeholders.PROBE, 0), LIMIT).index();

      assertThat(get(leader.readAt(index), LIMIT).findCheckpoint("any").isGateOpen()).isTrue();
    }
  }

  @Test
  void memberOfRelease15AcceptsNoAppendOfAnyLeaderAndTheLogNamesTheRemedy() throws Exception {
    try (RecordedLog log = RecordedLog.of(MemberWatch.class);
        Release15Member n3 = startN3();
        StoreCluster cluster = startOnOldData()) {
      new Client(11).open(cluster.leader(), TTL);
      awaitUntil(() -> n3.rejections() > 0);

      StoreNode next = cluster.follower();
      awaitUntil(() -> get(next.transferLeadership(next.node()), LIMIT));
      int rejectedBefore = n3.rejections();
      awaitUntil(() -> n3.rejections() > rejectedBefore);

      assertThat(n3.acceptedAppends()).isZero();
      awaitAsserted(() ->
          assertThat(log.warningsWith("node " + next.node() + ": n3 "))
              .anyMatch(line -> line.contains(Release.COLD_UPGRADE)));
      assertThat(next.failureTolerance()).isLessThan(1);
      assertThatThrownBy(() -> callAsRelease15(cluster.member("n1")))
          .hasMessageContaining(Release.COLD_UPGRADE);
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

  private static boolean isOpenAfterBarrier(StoreNode node) throws Exception {
    return StoreCluster.checkpoints(node).isGateOpen();
  }
}
