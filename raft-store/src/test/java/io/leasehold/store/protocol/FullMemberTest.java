package io.leasehold.store.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.store.member.port.clients.FakeClient;
import io.leasehold.store.member.port.clients.FakeMember;
import io.leasehold.store.member.port.clients.Requests;
import java.util.Optional;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.junit.jupiter.api.Test;

/** How a member reports a lack of room. */
final class FullMemberTest {

  private final FakeMember member = new FakeMember(config -> config.withMaxConnections(1));

  private FakeClient standby(String name) {
    FakeClient standby = new FakeClient(member, Optional.empty(), name);
    standby.send(Requests.hello("test", name).setStandby(true));
    return standby;
  }

  @Test
  void aFullMemberSendsARemedyAndTheTrailer() {
    FakeClient evicted = standby("a");
    member.connect("b");
    FakeClient rejected = member.connect("c");
    FakeClient rejectedStandby = standby("d");

    assertThat(rejected.description).contains("use another member", "client-max-connections");
    assertThat(evicted.description).contains("no room for a standby");
    assertThat(rejectedStandby.description).contains("no room for a standby");
    for (FakeClient client : new FakeClient[] {evicted, rejected, rejectedStandby}) {
      assertThat(client.trailers).asString().isEqualTo("Metadata(leasehold-full-member=n1)");
      assertThat(ClientProtocol.fullMember(client.trailers)).contains("n1");
    }
  }

  @Test
  void otherFailuresNameNoFullMember() {
    assertThat(ClientProtocol.fullMember(new Metadata())).isEmpty();
  }
}
