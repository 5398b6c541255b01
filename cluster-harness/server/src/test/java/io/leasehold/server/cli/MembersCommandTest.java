package io.leasehold.server.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.server.http.HttpNodes;
import io.leasehold.server.wire.MemberReport;
import io.leasehold.server.wire.StatusView;
import io.leasehold.server.wire.Wire;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

final class MembersCommandTest {

  @AutoClose private final HttpNodes nodes = new HttpNodes();

  @Test
  void membersArePrintedAsATable() {
    String http = "--http=" + nodes.address("n2");

    assertThat(Run.of("members", http).out())
        .isEqualTo(
            """
            MEMBER  ADDRESS         ROLE
            n1      127.0.0.1:9001  LEADER
            n2      [::1]:9002      FOLLOWER  this node
            """);
    assertThat(Run.of("members", http, "--json").out()).startsWith("{\"node\":\"n2\",");
    nodes.setMemberWarning("n2", "n1", "has not answered for 12 s: see that it runs");
    assertThat(Run.of("members", http).out())
        .contains("LEADER    has not answered for 12 s: see that it runs\n");
    nodes.setStatus("n2", Optional.empty(), Optional.of("the disk is full"));
    assertThat(Run.of("members", http).out()).contains("VOTER\n", "the disk is full\n");
  }

  @Test
  void tableShowsANonLeaderAsFollower() {
    assertThat(Run.of("members", "--http=" + nodes.address("n1")).out())
        .endsWith("n2      [::1]:9002      FOLLOWER\n");
  }

  @Test
  void longListOfProblemsIsEscapedButNotTruncated() {
    StatusView view = Wire.read(nodes.send("n2", "GET", "/status", "").body(), StatusView.class);
    String problems = "a problem and its remedy; ".repeat(20);
    MemberReport report =
        new MemberReport(
            "n1",
            "127.0.0.1:9001",
            null,
            false,
            null,
            null,
            null,
            null,
            false,
            "NOT_SERVING",
            null,
            problems + "last\nline",
            null);

    assertThat(new Membership(view, false, Map.of("n1", report)).table(new Colors(false)))
        .contains(problems + "last")
        .doesNotContain("\nline");
  }

  @Test
  void addAndRemovePrintTheNewMembership() {
    String http = "--http=" + nodes.address("n2");

    assertThat(Run.of("members", "add", "n1=127.0.0.1:9001", http).out())
        .isEqualTo(
            """
            n1 is now a member.
            MEMBER  ADDRESS         ROLE
            n1      127.0.0.1:9001  LEADER
            n2      [::1]:9002      FOLLOWER  this node
            """);
    assertThat(Run.of("members", "remove", "n1", http).out())
        .isEqualTo(
            """
            n1 is no longer a member.
            MEMBER  ADDRESS     ROLE
            n2      [::1]:9002  FOLLOWER  this node
            """);
    assertThat(Run.of("members", "remove", "n1", http, "--json").out())
        .startsWith("{\"node\":\"n2\",")
        .doesNotContain("127.0.0.1:9001");
  }

  @Test
  void failedAddOrRemovePrintsTheNodesError() {
    String http = "--http=" + nodes.address("n2");

    Run added = Run.of("members", "add", "n4=127.0.0.1:9004", http);
    Run removed = Run.of("members", "remove", "n9", http);

    assertThat(added.code()).isEqualTo(1);
    assertThat(added.err())
        .isEqualTo("leasehold members add: n4 does not answer at 127.0.0.1:9004\n");
    assertThat(removed.code()).isEqualTo(1);
    assertThat(removed.err()).contains("must be one of the members: n9");
  }

  @Test
  void jsonAddsTheRolesToTheStatus() {
    String json = Run.of("members", "--http=" + nodes.address("n2"), "--json").out();

    assertThat(json).contains("9001\",\"role\":\"LEADER\"}", "9002\",\"role\":\"FOLLOWER\"}");
    assertThat(Wire.read(json, StatusView.class))
        .isEqualTo(Wire.read(nodes.send("n2", "GET", "/status", "").body(), StatusView.class));
  }
}
