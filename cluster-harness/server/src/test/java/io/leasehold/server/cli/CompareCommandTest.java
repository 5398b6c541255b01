package io.leasehold.server.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.server.http.HttpAccess;
import io.leasehold.server.http.HttpNodes;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

final class CompareCommandTest {

  @AutoClose private final HttpNodes nodes = new HttpNodes();
  private final String http = "--http=" + nodes.address("n1");

  @Test
  void twoAddressesOfOneNodeAreAnError() {
    String alias =
        nodes.startApi("alias", HttpAccess.of(HttpNodes.ANY_PORT, Optional.empty())).toString();

    for (String others : List.of(alias, nodes.address("n2") + "," + alias)) {
      Run run = Run.of("compare", http + "," + others);

      assertThat(run.code()).isEqualTo(1);
      assertThat(run.out()).isEmpty();
      assertThat(run.err()).contains(nodes.address("n1") + " and " + alias, "node n1");
    }
  }

  @Test
  void identicalReplicasExit0AndDivergedReplicasExit1() {
    String both = http + "," + nodes.address("n2");

    Run same = Run.of("compare", both);
    assertThat(same.code()).isZero();
    assertThat(same.out())
        .isEqualTo(
            """
            NODE  INDEX  LAST TOKEN  SHA-256
            n1    44     9           same
            n2    44     9           same
            The replicas are identical.
            """);

    nodes.diverged.add("n2");
    Run different = Run.of("compare", both);
    assertThat(different.code()).isEqualTo(1);
    assertThat(different.out()).endsWith("The replicas differ.\n");
    assertThat(Run.of("compare", both, "--json").out())
        .startsWith("{\"node\":\"n1\",\"index\":44,")
        .contains("\n{\"node\":\"n2\",");
  }
}
