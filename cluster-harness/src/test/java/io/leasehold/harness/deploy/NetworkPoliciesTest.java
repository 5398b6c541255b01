package io.leasehold.harness.deploy;

import static io.leasehold.harness.deploy.DeploymentIT.selects;
import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.kubernetes.api.model.networking.v1.NetworkPolicy;
import io.fabric8.kubernetes.api.model.networking.v1.NetworkPolicyPeer;
import io.fabric8.kubernetes.api.model.networking.v1.NetworkPolicySpec;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Evaluates the ingress rules in docs/deploy for members in the namespace "default". */
final class NetworkPoliciesTest {

  private final Map<String, Map<String, String>> labels =
      new HashMap<>(Map.of("other", Map.of(), "caller", Map.of("leasehold-http-client", "true")));
  private final List<NetworkPolicySpec> policies = new ArrayList<>();

  @BeforeEach
  void read() throws IOException {
    for (HasMetadata resource : DeploymentIT.readAll()) {
      if (resource instanceof StatefulSet set) {
        labels.put(
            set.getMetadata().getName(), set.getSpec().getTemplate().getMetadata().getLabels());
      } else if (resource instanceof NetworkPolicy policy) {
        assertThat(policy.getSpec().getPolicyTypes())
            .as("DNS must work")
            .containsExactly("Ingress");
        policies.add(policy.getSpec());
      }
    }
  }

  @ParameterizedTest
  @CsvSource({"leasehold, leasehold", "shop, witness", "witness, shop", "shop, shop", "app, app"})
  void onlyMembersReachRaftButClientsAndPrometheusReachTheirPorts(String member, String peer) {
    assertThat(openPorts(member, "default", peer)).contains(7101, 7201);
    assertThat(openPorts(member, "default", "other")).contains(7201).doesNotContain(7101);
    assertThat(openPorts(member, "elsewhere", peer)).contains(7201).doesNotContain(7101);
    assertThat(openPorts(member, "monitoring", "other")).containsExactly(7201, 8080);
  }

  @ParameterizedTest
  @CsvSource({"leasehold, false", "witness, false", "shop, true", "app, true"})
  void httpIsOpenToEveryoneOnApplicationPodsButNotOnServers(String member, boolean isApplication) {
    assertThat(openPorts(member, "default", "caller")).contains(8080);
    assertThat(openPorts(member, "default", "other").contains(8080)).isEqualTo(isApplication);
    assertThat(openPorts(member, "elsewhere", "caller").contains(8080)).isEqualTo(isApplication);
  }

  private List<Integer> openPorts(String target, String namespace, String source) {
    return policies.stream()
        .filter(policy -> selects(policy.getPodSelector(), labels.get(target)))
        .flatMap(policy -> policy.getIngress().stream())
        .filter(rule ->
            rule.getFrom().isEmpty()
                || rule.getFrom().stream().anyMatch(peer -> matches(peer, namespace, source)))
        .flatMap(rule -> rule.getPorts().stream())
        .map(port -> port.getPort().getIntVal())
        .distinct()
        .sorted()
        .toList();
  }

  private boolean matches(NetworkPolicyPeer peer, String namespace, String source) {
    boolean inNamespace =
        peer.getNamespaceSelector() == null
            ? namespace.equals("default")
            : selects(
                peer.getNamespaceSelector(), Map.of("kubernetes.io/metadata.name", namespace));
    return inNamespace
        && (peer.getPodSelector() == null || selects(peer.getPodSelector(), labels.get(source)));
  }
}
