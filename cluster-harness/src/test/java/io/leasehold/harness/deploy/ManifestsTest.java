package io.leasehold.harness.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Every StatefulSet in docs/deploy takes the same precautions. */
final class ManifestsTest {

  static Stream<Named<PodSpec>> memberPods() throws IOException {
    return DeploymentIT.readAll().stream()
        .filter(StatefulSet.class::isInstance)
        .map(StatefulSet.class::cast)
        .map(set -> Named.of(set.getMetadata().getName(), set.getSpec().getTemplate().getSpec()));
  }

  @ParameterizedTest
  @MethodSource("memberPods")
  void memberHasAShutdownGracePeriodAndProbesThatDoNotRestartItOnQuorumLoss(PodSpec pod) {
    Container member = pod.getContainers().get(0);

    assertThat(pod.getTerminationGracePeriodSeconds()).isGreaterThanOrEqualTo(70);
    assertThat(
            Arrays.asList(
                member.getStartupProbe(), member.getLivenessProbe(), member.getReadinessProbe()))
        .doesNotContainNull()
        .allMatch(probe -> probe.getTimeoutSeconds() >= 2);
    assertThat(List.of(member.getStartupProbe(), member.getLivenessProbe()))
        .as("a lost quorum must restart no member")
        .map(probe -> probe.getHttpGet().getPath())
        .isSubsetOf("/live", "/actuator/health/liveness");
  }

  @ParameterizedTest
  @MethodSource("memberPods")
  void memberHasBootstrapAutoReplaceAndRemoteAdministrationSettings(PodSpec pod) {
    Container member = pod.getContainers().get(0);
    List<String> settings = new ArrayList<>();
    member.getArgs().forEach(flag -> settings.add(flag.replaceAll("^--|=.*", "")));
    member
        .getEnv()
        .forEach(
            variable ->
                settings.add(
                    variable
                        .getName()
                        .replace("LEASEHOLD_", "")
                        .replace('_', '-')
                        .toLowerCase(Locale.ROOT)));

    assertThat(settings)
        .contains("bootstrap", "auto-replace-after", "client-admins", "client-advertised-address");
    assertThat(settings.contains("http-protect-reads")).isEqualTo(settings.contains("http"));
  }

  @ParameterizedTest
  @MethodSource("memberPods")
  void memberIsUnprivilegedAndReservesResources(PodSpec pod) {
    Container member = pod.getContainers().get(0);

    assertThat(pod.getSecurityContext().getRunAsNonRoot()).isTrue();
    assertThat(member.getSecurityContext().getAllowPrivilegeEscalation()).isFalse();
    assertThat(member.getSecurityContext().getReadOnlyRootFilesystem()).isTrue();
    assertThat(member.getResources().getRequests()).containsKeys("cpu", "memory");
  }
}
