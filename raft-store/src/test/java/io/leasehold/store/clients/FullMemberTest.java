package io.leasehold.store.clients;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Optional;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.junit.jupiter.api.Test;

/** How clients and members of different releases recognize and report a lack of room. */
final class FullMemberTest {

  /** Release 4's clients look for these two texts, and members up to release 4 send them. */
  private static final String NO_ROOM =
      "use another member, or raise the client port's maxConnections";

  private static final String NO_ROOM_FOR_STANDBY = "the member has no room for a standby";

  private final FakeMember member = new FakeMember(config -> config.withMaxConnections(1));

  private FakeClient standby(String name) {
    FakeClient standby = new FakeClient(member, Optional.empty(), name);
    standby.send(Requests.hello("test", name).setStandby(true));
    return standby;
  }

  private static Optional<String> fullMember(String description, Metadata trailers) {
    return ClientProtocol.fullMember(
        Status.RESOURCE_EXHAUSTED.withDescription(description), trailers);
  }

  @Test
  void aFullMemberSendsTheReleasedTextAndTheTrailer() {
    FakeClient evicted = standby("a");
    member.connect("b");
    FakeClient rejected = member.connect("c");
    FakeClient rejectedStandby = standby("d");

    assertThat(rejected.description).endsWith(NO_ROOM).contains("client-max-connections");
    assertThat(evicted.description).isEqualTo(NO_ROOM_FOR_STANDBY);
    assertThat(rejectedStandby.description).isEqualTo(NO_ROOM_FOR_STANDBY);
    for (FakeClient client : new FakeClient[] {evicted, rejected, rejectedStandby}) {
      assertThat(client.trailers).asString().isEqualTo("Metadata(leasehold-full-member=n1)");
      assertThat(fullMember("another text", client.trailers)).contains("n1");
    }
  }

  @Test
  void anOlderMemberIsRecognizedByItsText() {
    assertThat(fullMember("member n1 has its limit of 2000 clients; " + NO_ROOM, new Metadata()))
        .hasValue("");
    assertThat(fullMember(NO_ROOM_FOR_STANDBY, new Metadata())).hasValue("");
    assertThat(fullMember("the client reads too slowly", new Metadata())).isEmpty();
  }
}
