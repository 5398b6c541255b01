package io.leasehold.server.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.server.http.HttpNodes;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

final class TransferCommandTest {

  @AutoClose private final HttpNodes nodes = new HttpNodes();
  private final String http = "--http=" + nodes.address("n1");

  @Test
  void transferPrintsTheNewLeader() {
    Run named = Run.of("transfer", http, "--to", "n2");
    Run unnamed = Run.of("transfer", http);

    assertThat(named.code()).isZero();
    assertThat(named.out()).isEqualTo("n2 is now the leader.\n");
    assertThat(unnamed.code()).isZero();
    assertThat(unnamed.out()).isEqualTo("n1 is now the leader.\n");
  }

  @Test
  void failedTransferPrintsTheReasonAndExits1() {
    nodes.unwilling.add("n2");
    Run unwilling = Run.of("transfer", http, "--to=n2");
    nodes.unable.add("n2");
    Run unable = Run.of("transfer", http);
    Run nonMember = Run.of("transfer", http, "--to=n9");
    nodes.setStatus("n1", Optional.empty(), Optional.empty());
    Run leaderless = Run.of("transfer", http);

    assertThat(List.of(unwilling.code(), unable.code(), nonMember.code(), leaderless.code()))
        .containsOnly(1);
    assertThat(unwilling.err())
        .isEqualTo("leasehold transfer: n2 did not become leader in time; n1 is the leader\n");
    assertThat(unable.err()).isEqualTo("leasehold transfer: member n2 does not answer\n");
    assertThat(nonMember.err()).contains("the ID must be one of the members");
    assertThat(leaderless.err()).contains("n1 has no leader");
  }

  @Test
  void transferInASingleMemberClusterFails() {
    nodes.setSoleMember("n1");

    Run run = Run.of("transfer", http);

    assertThat(run.code()).isEqualTo(1);
    assertThat(run.err())
        .isEqualTo(
            "leasehold transfer: n1 is the only member; add another before transferring leadership\n");
  }

  @Test
  void jsonFlagPrintsTheResultAsJson() {
    assertThat(Run.of("transfer", http, "--to=n2", "--json").out())
        .isEqualTo("{\"transferred\":true,\"leader\":\"n2\"}\n");
  }
}
