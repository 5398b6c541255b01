package io.leasehold.server.cli;

import static io.leasehold.harness.Waiting.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.leasehold.harness.process.FreePorts;
import io.leasehold.raft.MemberConfig;
import io.leasehold.raft.RaftLeases;
import io.leasehold.raft.RemoteLeases;
import io.leasehold.raft.RemoteLeasesConfig;
import io.leasehold.server.client.Responses;
import io.leasehold.store.Member;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** An operator finds and revokes a leak on a full member without TLS. */
final class ClientsIT {
  private static final Duration TIMEOUT = Duration.ofSeconds(30);

  @Test
  void commandsWorkAtTheLimitsAndCountsSurviveARestart(@TempDir Path dir) {
    List<Integer> ports = FreePorts.find(2);
    String address = "127.0.0.1:" + ports.get(1);
    Map<String, String> variables =
        Map.of("LEASEHOLD_CONNECT", address, "LEASEHOLD_CLUSTER", "shop");
    MemberConfig config =
        MemberConfig.of("shop", "n1", List.of(new Member("n1", "127.0.0.1", ports.get(0))), dir)
            .withClientPort(ports.get(1))
            .withClientAdmins(Set.of("*"))
            .withClientMaxConnections(1)
            .withClientQuotas(Map.of("client.sessions", 4));
    try (RaftLeases member = RaftLeases.start(config);
        RemoteLeases job = RemoteLeases.connect(RemoteLeasesConfig.of("shop", address))) {
      await().atMost(TIMEOUT).until(() -> Responses.await(job.health()).serves());
      for (String name : List.of("a", "b", "c")) {
        assertThat(
                Responses.await(
                    job.timedLease(name, "job").orElseThrow().acquire(Duration.ofDays(1))))
            .isTrue();
      }
      eventually(() ->
          assertThat(Responses.await(member.health()).reason())
              .contains("identity client uses 4 of its quota"));

      Run clients = Run.in(variables, "clients", "--json");
      assertThat(clients.out())
          .contains(
              "{\"identity\":\"client\",\"connections\":1,\"sessions\":4,\"leases\":3,\"watches\":0}");
      assertThat(clients.err()).contains("client-max-connections");
      assertThat(Run.in(variables, "leases").out()).hasLineCount(4);
      assertThat(Run.in(variables, "revoke", "a", "--unsafe-now").code()).isZero();
    }
    try (RaftLeases member = RaftLeases.start(config)) {
      await().atMost(TIMEOUT).until(() -> Responses.await(member.health()).serves());
      eventually(() ->
          assertThat(Run.in(variables, "clients").out()).containsPattern("client +0 +\\d +2 +0"));
    }
  }
}
