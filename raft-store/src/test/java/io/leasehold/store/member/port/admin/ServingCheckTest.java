package io.leasehold.store.member.port.admin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.leasehold.store.Member;
import io.leasehold.store.protocol.proto.AdminProtos.AdminRequest;
import io.leasehold.store.protocol.proto.AdminProtos.AdminResponse;
import io.leasehold.time.VirtualTime;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

final class ServingCheckTest {

  private final VirtualTime time = new VirtualTime();
  private AdminResponse response = report(Optional.of("no quorum responded"));

  private final CompletableFuture<Void> serving =
      new ServingCheck(new FakePeers(), time, time).await(Member.parse("n3=h:3"));

  private static AdminResponse report(Optional<String> noQuorum) {
    AdminResponse.Builder response = AdminResponse.newBuilder();
    noQuorum.ifPresent(response.getReportBuilder()::setNoQuorum);
    return response.build();
  }

  @Test
  void completesOnlyOnceTheMemberReachesAQuorum() {
    time.advance(Duration.ofSeconds(10));
    assertThat(serving).isNotDone();

    response = report(Optional.empty());
    time.advance(Duration.ofSeconds(1));
    assertThat(serving).isCompleted();
  }

  @Test
  void failsWithTheMembersOwnReason() {
    time.advance(ServingCheck.LIMIT);

    assertThatThrownBy(() -> serving.getNow(null))
        .hasMessageContaining("n3 is a member, but does not serve")
        .hasMessageContaining("no quorum responded");
  }

  private final class FakePeers implements Administration.Peers {
    @Override
    public Optional<String> clientAddress(String member) {
      return Optional.empty();
    }

    @Override
    public CompletableFuture<AdminResponse> call(
        Member member, AdminRequest request, Duration timeout) {
      return CompletableFuture.completedFuture(response);
    }
  }
}
