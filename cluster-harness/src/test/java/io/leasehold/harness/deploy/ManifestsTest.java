package io.leasehold.harness.deploy;

import static io.leasehold.harness.deploy.DeploymentIT.inManual;
import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.EnvVar;
import io.fabric8.kubernetes.api.model.GenericKubernetesResource;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.SecretProjection;
import io.fabric8.kubernetes.api.model.Volume;
import io.fabric8.kubernetes.api.model.VolumeProjection;
import io.fabric8.kubernetes.api.model.apps.Deployment;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.kubernetes.client.utils.KubernetesSerialization;
import java.io.IOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Every StatefulSet in docs/deploy takes the same precautions, and fits the manual's steps. */
final class ManifestsTest {

  static Stream<Named<PodSpec>> memberPods() throws IOException {
    return statefulSets(DeploymentIT.readAll())
        .map(set -> Named.of(set.getMetadata().getName(), set.getSpec().getTemplate().getSpec()));
  }

  @ParameterizedTest
  @MethodSource("memberPods")
  void memberHasAShutdownGracePeriodAndProbesThatDoNotRestartItOnQuorumLoss(PodSpec pod) {
    Container member = pod.getContainers().getFirst();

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
    Container member = pod.getContainers().getFirst();
    List<String> settings = new ArrayList<>();
    member.getArgs().forEach(flag -> settings.add(flag.replaceAll("^--|=.*", "")));
    member
        .getEnv()
        .forEach(variable ->
            settings.add(
                variable
                    .getName()
                    .replace("LEASEHOLD_", "")
                    .replace('_', '-')
                    .toLowerCase(Locale.ROOT)));

    assertThat(settings)
        .contains("bootstrap", "auto-replace-after", "client-admins", "client-advertised-address");
    assertThat(settings)
        .doesNotContain("http-token-file", "http-protect-reads", "insecure-network");
  }

  @ParameterizedTest
  @MethodSource("memberPods")
  void memberIsUnprivilegedAndReservesResources(PodSpec pod) {
    assertThat(pod.getSecurityContext().getRunAsNonRoot()).isTrue();
    assertUnprivilegedWithReservedResources(pod.getContainers().getFirst());
  }

  @ParameterizedTest
  @MethodSource("memberPods")
  void maintenanceContainerIsUnprivilegedAndSeesTheDataAtTheMembersPath(PodSpec pod)
      throws IOException {
    Container maintenance = DeploymentIT.readPatch().getInitContainers().getFirst();

    assertUnprivilegedWithReservedResources(maintenance);
    assertThat(maintenance.getVolumeMounts())
        .filteredOn(mount -> mount.getName().equals("data"))
        .singleElement()
        .isIn(pod.getContainers().getFirst().getVolumeMounts());
  }

  @ParameterizedTest
  @ValueSource(strings = {"members.yaml", "autoscaled.yaml", "witness.yaml"})
  void restoreStepsStopEveryStatefulSetAndFillEveryMembersVolume(String file) throws IOException {
    String line = "file=" + file;
    List<StatefulSet> sets = statefulSets(DeploymentIT.read(file)).toList();
    String members =
        Pattern.compile("\\w+-0=\\S+")
            .matcher(Files.readString(LocalPods.FILES.resolve(file)))
            .results()
            .findFirst()
            .orElseThrow()
            .group();

    assertThat(inManual(line + " sets=\"?(.*?)\"? label=").split(" ", -1))
        .containsExactlyElementsOf(sets.stream().map(set -> set.getMetadata().getName()).toList());
    assertThat(sets)
        .map(set -> set.getSpec().getTemplate().getMetadata().getLabels())
        .allSatisfy(labels ->
            assertThat(labels)
                .containsEntry(
                    inManual(line + " .* label=(.*?)="), inManual(line + " .* label=.*?=(\\S+)")));
    assertThat(inManual(line + " .* pods=\"(.*)\""))
        .isEqualTo(members.replaceAll("=[^,]*", "").replace(',', ' '));
  }

  @Test
  void restoreStepsUseTheServersMembers() throws IOException {
    StatefulSet servers = statefulSets(DeploymentIT.read("members.yaml")).findFirst().orElseThrow();

    assertThat(servers.getSpec().getTemplate().getSpec().getContainers().getFirst().getArgs())
        .contains("--members=" + inManual(" members=(\\S+)"));
  }

  @ParameterizedTest
  @MethodSource("memberPods")
  void memberSetsItsDataDirectoryOnceInAFormThatTheRecoveryStepsFind(PodSpec pod)
      throws IOException {
    Container member = pod.getContainers().getFirst();
    String flag = inManual(" old=.* 's/\\^ \\*- (\\S+?)//p;");
    String variable = inManual(" old=.*/name: (\\w+)");

    assertThat(
            Stream.concat(
                member.getArgs().stream().filter(argument -> argument.startsWith(flag)),
                member.getEnv().stream().map(EnvVar::getName).filter(variable::equals)))
        .hasSize(1);
  }

  @Test
  void certManagerSuppliesTheKeyAndCertificateOfEveryServer() throws IOException {
    StatefulSet servers = statefulSets(DeploymentIT.read("members.yaml")).findFirst().orElseThrow();
    PodSpec pod = servers.getSpec().getTemplate().getSpec();
    List<String> ids =
        IntStream.range(0, servers.getSpec().getReplicas())
            .mapToObj(ordinal -> servers.getMetadata().getName() + "-" + ordinal)
            .toList();

    for (String id : ids) {
      assertSupplied(
          pod, certManagerVolume(0), "leasehold", id, List.of("server auth", "client auth"));
    }
    assertThat(certManagerVolume(0).getProjected().getSources())
        .filteredOn(source -> source.getSecret() != null && source.getSecret().getItems().isEmpty())
        .as("a whole Secret would add its own ca.crt")
        .isEmpty();
  }

  @Test
  void certManagerSuppliesTheKeyAndCertificateOfTheClients() throws IOException {
    Deployment workers = (Deployment) DeploymentIT.read("clients.yaml").getFirst();

    assertSupplied(
        workers.getSpec().getTemplate().getSpec(),
        certManagerVolume(1),
        "leasehold-client",
        "worker",
        List.of("client auth"));
  }

  /** Follows the pod's TLS flags through the volume to the Certificate that must name the id. */
  private static void assertSupplied(
      PodSpec pod, Volume volume, String scheme, String id, List<String> usages)
      throws IOException {
    String uri = "%s:%s/%s".formatted(scheme, flag(pod, "cluster"), id);
    List<GenericKubernetesResource> certificates =
        DeploymentIT.read("cert-manager/certificates.yaml").stream()
            .map(GenericKubernetesResource.class::cast)
            .filter(each -> List.of(uri).equals(each.get("spec", "uris")))
            .toList();
    assertThat(certificates).as("Certificates for %s", uri).hasSize(1);
    assertThat(certificates.getFirst().<List<String>>get("spec", "usages")).containsAll(usages);
    assertThat(certificates.getFirst().<Map<String, Object>>get("spec"))
        .as("a CA that restricts names may reject a common name")
        .doesNotContainKey("commonName");

    String secret = certificates.getFirst().get("spec", "secretName");
    List<VolumeProjection> sources = volume.getProjected().getSources();
    assertThat(pod.getVolumes()).map(Volume::getName).contains(volume.getName());
    assertThat(sources).anyMatch(source -> source.getConfigMap() != null, "has the trusted file");
    assertThat(sources)
        .map(VolumeProjection::getSecret)
        .filteredOn(source -> source != null && source.getName().equals(secret))
        .flatMap(SecretProjection::getItems)
        .map(item -> item.getKey() + " /etc/leasehold/" + item.getPath())
        .containsExactly(
            "tls.key " + flag(pod, "tls-key").replace("$(POD)", id),
            "tls.crt " + flag(pod, "tls-certificate").replace("$(POD)", id));
  }

  private static Volume certManagerVolume(int document) throws IOException {
    String volumes = Files.readString(LocalPods.FILES.resolve("cert-manager/volumes.yaml"));
    return new KubernetesSerialization()
        .unmarshal("volumes:\n" + volumes.split("(?m)^---$", -1)[document], PodSpec.class)
        .getVolumes()
        .getFirst();
  }

  private static String flag(PodSpec pod, String name) {
    String prefix = "--" + name + "=";
    return pod.getContainers().getFirst().getArgs().stream()
        .filter(argument -> argument.startsWith(prefix))
        .findFirst()
        .orElseThrow()
        .substring(prefix.length());
  }

  private static void assertUnprivilegedWithReservedResources(Container container) {
    assertThat(container.getSecurityContext().getAllowPrivilegeEscalation()).isFalse();
    assertThat(container.getSecurityContext().getReadOnlyRootFilesystem()).isTrue();
    assertThat(container.getResources().getRequests()).containsKeys("cpu", "memory");
  }

  private static Stream<StatefulSet> statefulSets(List<HasMetadata> resources) {
    return resources.stream().filter(StatefulSet.class::isInstance).map(StatefulSet.class::cast);
  }
}
