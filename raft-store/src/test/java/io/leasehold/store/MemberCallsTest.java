package io.leasehold.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.store.member.peers.TestChannels;
import io.leasehold.store.member.port.admin.MemberCalls;
import io.leasehold.store.protocol.proto.AdminProtos.AdminRequest;
import io.leasehold.store.protocol.proto.ClientProtos.Failure;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** A forwarded request is reported to have had no effect only if that is certain. */
final class MemberCallsTest {

  private static final AdminRequest SNAPSHOT = AdminRequest.newBuilder().setSnapshot("n2").build();
  private static final AdminRequest DIGEST =
      AdminRequest.newBuilder()
          .setDigest(AdminRequest.DigestAt.newBuilder().setMember("n2"))
          .build();

  private final MemberCalls calls =
      new MemberCalls(TestChannels.from("n1", Optional.empty()), _ -> Optional.empty());

  @Test
  void unansweredSnapshotMayStillBeTaken() throws IOException {
    try (ServerSocket silent = new ServerSocket(0, 10, InetAddress.getByName("127.0.0.1"))) {
      Member member = new Member("n2", "127.0.0.1", silent.getLocalPort());

      assertThat(failure(member, SNAPSHOT, Duration.ofMillis(200)).getNotApplied()).isFalse();
      assertThat(failure(member, DIGEST, Duration.ofMillis(200)).getNotApplied()).isTrue();
    }
  }

  @Test
  void snapshotOnAStoppedMemberHasNoEffect() {
    Failure failure = failure(FreeMembers.named("n2"), SNAPSHOT, Duration.ofSeconds(30));

    assertThat(failure.getNotApplied()).isTrue();
    assertThat(failure.getMessage()).contains("cannot be reached");
  }

  private Failure failure(Member member, AdminRequest request, Duration timeout) {
    return calls.call(member, request, timeout).join().getFailure();
  }
}
