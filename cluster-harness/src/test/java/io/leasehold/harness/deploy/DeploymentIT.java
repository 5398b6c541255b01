package io.leasehold.harness.deploy;

import static io.leasehold.harness.Waiting.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.LabelSelector;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.PodSpecBuilder;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.kubernetes.api.model.policy.v1.PodDisruptionBudget;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.dsl.FieldValidateable.Validation;
import io.fabric8.kubernetes.client.dsl.base.PatchContext;
import io.fabric8.kubernetes.client.dsl.base.PatchType;
import io.fabric8.kubernetes.client.utils.KubernetesSerialization;
import io.leasehold.harness.process.Program;
import io.leasehold.kubernetes.ApiServer;
import io.leasehold.servers.Programs;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Checks the files in docs/deploy. Only Linux has more than one loopback address by default. */
@EnabledOnOs(OS.LINUX)
final class DeploymentIT {

  /** The only YAML file that is not a complete manifest. */
  private static final String PATCH = "maintenance-patch.yaml";

  @TempDir Path directory;

  @Test
  @EnabledIf(value = ApiServer.IS_INSTALLED, disabledReason = ApiServer.IS_MISSING)
  void kubernetesAcceptsTheManifestsStrictlyAndSeparatesTheVoters() throws Exception {
    try (ApiServer server = ApiServer.start(directory);
        KubernetesClient client = server.client(ApiServer.User.ADMIN)) {
      String misspelled =
          Files.readString(LocalPods.FILES.resolve("clients.yaml")).replace("readOnly", "readonly");
      assertThatThrownBy(
              () -> client.resource(misspelled).fieldValidation(Validation.STRICT).create())
          .hasMessageContainingAll("unknown field", "readonly");

      for (HasMetadata resource : readAll()) {
        client.resource(resource).fieldValidation(Validation.STRICT).create();
      }

      assertThat(client.policy().v1().podDisruptionBudget().list().getItems())
          .map(budget -> podsUnder(budget, client))
          .containsExactly(3L, 3L, 3L);
      assertPodsMeetTheRestrictedStandard(client);
      assertMaintenancePatchIsRestrictedAndReversible(client);

      assumeTrue(Programs.areInstalled("kube-scheduler"), "kube-scheduler is not on the path");
      try (Scheduler scheduler = new Scheduler(directory, client)) {
        assertThirdVoterWaitsForAThirdHost(scheduler);
      }
    }
  }

  /** The API server enforces Pod Security on pods only, so this submits each template as one. */
  private static void assertPodsMeetTheRestrictedStandard(KubernetesClient client) {
    client
        .resource(
            """
            apiVersion: v1
            kind: Namespace
            metadata:
              name: restricted
              labels: {pod-security.kubernetes.io/enforce: restricted}
            """)
        .create();
    client
        .resource("apiVersion: v1\nkind: ServiceAccount\nmetadata: {name: default}")
        .inNamespace("restricted")
        .create();
    List<PodSpec> pods = new ArrayList<>();
    for (StatefulSet set : client.apps().statefulSets().list().getItems()) {
      pods.add(podOf(set));
    }
    for (var deployment : client.apps().deployments().list().getItems()) {
      pods.add(deployment.getSpec().getTemplate().getSpec());
    }

    for (var job : client.batch().v1().cronjobs().list().getItems()) {
      pods.add(job.getSpec().getJobTemplate().getSpec().getTemplate().getSpec());
    }
    assertThat(pods).hasSize(6).allSatisfy(pod -> submitRestricted(client, pod));
    pods.getFirst().getSecurityContext().setSeccompProfile(null);
    assertThatThrownBy(() -> submitRestricted(client, pods.getFirst()))
        .hasMessageContainingAll("violates PodSecurity", "seccompProfile");
  }

  private static void assertMaintenancePatchIsRestrictedAndReversible(KubernetesClient client)
      throws IOException {
    PatchContext strict =
        new PatchContext.Builder()
            .withPatchType(PatchType.STRATEGIC_MERGE)
            .withFieldValidation("Strict")
            .build();
    String patch = Files.readString(LocalPods.FILES.resolve(PATCH));
    String undo = inManual("kubectl patch statefulset \\$sets -p '(.*?)'");
    for (StatefulSet original : client.apps().statefulSets().list().getItems()) {
      var set = client.apps().statefulSets().withName(original.getMetadata().getName());
      assertThatThrownBy(() -> set.patch(strict, patch.replace("readOnly", "readonly")))
          .hasMessageContainingAll("unknown field", "readonly");

      PodSpec held = podOf(set.patch(strict, patch));

      assertThat(held.getInitContainers()).map(Container::getName).containsExactly("maintenance");
      submitRestricted(client, held);
      assertThat(set.patch(strict, undo).getSpec()).isEqualTo(original.getSpec());
    }
  }

  private static PodSpec podOf(StatefulSet set) {
    PodSpecBuilder pod = new PodSpecBuilder(set.getSpec().getTemplate().getSpec());
    for (var claim : set.getSpec().getVolumeClaimTemplates()) {
      String name = claim.getMetadata().getName();
      pod.addNewVolume().withName(name).withNewPersistentVolumeClaim(name, false).endVolume();
    }
    return pod.build();
  }

  private static void submitRestricted(KubernetesClient client, PodSpec pod) {
    client
        .pods()
        .inNamespace("restricted")
        .resource(
            new PodBuilder().withNewMetadata().withName("p").endMetadata().withSpec(pod).build())
        .dryRun()
        .create();
  }

  private static void assertThirdVoterWaitsForAThirdHost(Scheduler scheduler) {
    List<List<String>> clusters =
        List.of(
            List.of("leasehold-0", "leasehold-1", "leasehold-2"),
            List.of("shop-0", "shop-1", "witness-0"),
            List.of("app-0", "app-1", "app-2"));
    scheduler.addHost("a");
    scheduler.addHost("b");
    for (List<String> voters : clusters) {
      assertThat(voters)
          .map(voter -> scheduler.place(voter).orElse("pending"))
          .as("hosts of %s", voters)
          .containsExactlyInAnyOrder("a", "b", "pending");
    }
    assertThat(scheduler.place("app-3")).as("a client may share a voter's host").isPresent();

    scheduler.addHost("c");

    for (List<String> voters : clusters) {
      eventually(() -> assertThat(scheduler.hostOf(voters.get(2))).hasValue("c"));
    }
  }

  @Test
  void rolloutIsRejectedButClientsFailOverWhileAMemberIsDown() throws Exception {
    try (LocalPods pods = pods("members.yaml", "clients.yaml")) {
      pods.start("leasehold-0");
      waiting(pods).until(() -> pods.probe("leasehold-0", Container::getStartupProbe) == 200);
      assertThat(pods.probe("leasehold-0", Container::getLivenessProbe)).isEqualTo(200);
      assertThat(pods.probe("leasehold-0", Container::getReadinessProbe))
          .as("OrderedReady would wait for this probe")
          .isEqualTo(503);
      pods.start("leasehold-1", "leasehold-2");
      for (String member : List.of("leasehold-0", "leasehold-1", "leasehold-2")) {
        waiting(pods).until(() -> pods.probe(member, Container::getReadinessProbe) == 200);
      }

      waiting(pods)
          .untilAsserted(() ->
              assertThat(rollOut(pods))
                  .contains(
                      "leasehold-0", "leasehold-1", "leasehold-2", "kubectl apply", "exit 0"));
      assertThat(pods.output("leasehold-0")).as("kubectl logs").contains(" INFO ");

      pods.delete("leasehold-0");
      assertThat(rollOut(pods)).contains("leasehold-2", "exit 1").doesNotContain("kubectl");
      pods.start("worker-0", "worker-1");

      assertFailover(pods, "worker-0", "worker-1");
      assertNoSecondCluster(pods, "leasehold-0", "leasehold-1", "leasehold-2");
    }
  }

  @Test
  void witnessAllowsFailoverBetweenTwoApplicationPods() throws Exception {
    try (LocalPods pods = pods("witness.yaml")) {
      pods.start("shop-0", "shop-1", "witness-0");
      waiting(pods).until(() -> pods.probe("witness-0", Container::getReadinessProbe) == 200);
      assertThat(pods.probe("witness-0", Container::getStartupProbe)).isEqualTo(200);
      assertThat(pods.probe("witness-0", Container::getLivenessProbe)).isEqualTo(200);

      assertThat(pods.administer("witness-0", "leasehold status")).contains("shop-0", "shop-1");

      assertFailover(pods, "shop-0", "shop-1");
      assertNoSecondCluster(pods, "shop-0", "shop-1", "witness-0");
    }
  }

  @Test
  void autoscaledPodBeyondTheVotersAcquiresAsAClient() throws Exception {
    try (LocalPods pods = pods("autoscaled.yaml")) {
      pods.start("app-0", "app-1", "app-2", "app-3");

      waiting(pods).until(() -> token(pods, "app-3") > 0);
      assertNoSecondCluster(pods, "app-0", "app-1", "app-2");
    }
  }

  /** Runs the manual's commands with a kubectl that only prints its arguments. */
  private static String rollOut(LocalPods pods) throws Exception {
    String commands = inManual("(?s)### Rollouts\n.*?```sh\n(.*?)```");
    return pods.administer(
        "leasehold-1", "kubectl() { echo kubectl \"$@\"; }\n" + commands + "echo exit $?");
  }

  /** Returns the first group of the pattern's first match in deployment.md or scaling.md. */
  static String inManual(String pattern) throws IOException {
    String pages =
        Files.readString(LocalPods.FILES.resolveSibling("deployment.md"))
            + Files.readString(LocalPods.FILES.resolveSibling("scaling.md"));
    Matcher match = Pattern.compile(pattern).matcher(pages);
    assertThat(match.find()).as("the manual has %s", pattern).isTrue();
    return match.group(1);
  }

  private static void assertFailover(LocalPods pods, String one, String other) throws Exception {
    waiting(pods).until(() -> token(pods, one) > 0 || token(pods, other) > 0);
    String holder = token(pods, one) > 0 ? one : other;
    String standby = holder.equals(one) ? other : one;
    assertThat(token(pods, standby)).isZero();

    pods.delete(holder);

    waiting(pods).until(() -> token(pods, standby) > token(pods, holder));
  }

  private static long token(LocalPods pods, String name) throws IOException {
    Matcher line = Pattern.compile("working with token (\\d+)\n").matcher(pods.output(name));
    return line.find() ? Long.parseLong(line.group(1)) : 0;
  }

  /** Counts the pods that a budget covers when every autoscaler is at its maximum. */
  private static long podsUnder(PodDisruptionBudget budget, KubernetesClient client) {
    long pods = 0;
    for (StatefulSet set : client.apps().statefulSets().list().getItems()) {
      String name = set.getMetadata().getName();
      var autoscaler = client.autoscaling().v2().horizontalPodAutoscalers().withName(name).get();
      int replicas =
          autoscaler == null ? set.getSpec().getReplicas() : autoscaler.getSpec().getMaxReplicas();
      for (int ordinal = 0; ordinal < replicas; ordinal++) {
        Map<String, String> labels =
            new HashMap<>(set.getSpec().getTemplate().getMetadata().getLabels());
        labels.put("statefulset.kubernetes.io/pod-name", name + "-" + ordinal);
        pods += selects(budget.getSpec().getSelector(), labels) ? 1 : 0;
      }
    }
    return pods;
  }

  static boolean selects(LabelSelector selector, Map<String, String> labels) {
    return labels.entrySet().containsAll(selector.getMatchLabels().entrySet())
        && selector.getMatchExpressions().stream()
            .allMatch(term ->
                term.getOperator().equals("In")
                    && term.getValues().contains(labels.get(term.getKey())));
  }

  private static ConditionFactory waiting(LocalPods pods) {
    return await()
        .atMost(Duration.ofMinutes(1))
        .ignoreExceptionsMatching(
            e -> e instanceof IOException || e.getCause() instanceof IOException)
        .failFast(pods::assertRunning);
  }

  private LocalPods pods(String... files) throws Exception {
    assumeTrue(Programs.areInstalled("openssl"), "openssl is not on the path");
    List<String> copies = new ArrayList<>();
    for (String file : files) {
      copies.add(Files.copy(LocalPods.FILES.resolve(file), directory.resolve(file)).toString());
    }
    String setDate = inManual("(sed .*\\$\\(date .* " + files[0] + ")\n");
    Program.of("sh", "-c", setDate).in(directory).output();
    return new LocalPods(directory, read(copies.toArray(String[]::new)));
  }

  /** Starts the members on empty volumes, days after their first start. */
  private static void assertNoSecondCluster(LocalPods pods, String... members) throws Exception {
    pods.passDays(3);
    pods.deleteAll();
    for (String member : members) {
      pods.loseVolume(member);
    }

    pods.start(members);

    for (String member : members) {
      waiting(pods)
          .untilAsserted(() ->
              assertThat(pods.output(member))
                  .containsSubsequence("no listed member", "has passed", "restore a backup"));
      assertThat(pods.output(member)).doesNotContain("the members are", "working with token");
    }
  }

  static List<HasMetadata> readAll() throws IOException {
    return read(
        LocalPods.FILES.toFile().list((_, name) -> name.endsWith(".yaml") && !name.equals(PATCH)));
  }

  static PodSpec readPatch() throws IOException {
    String header = "apiVersion: apps/v1\nkind: StatefulSet\n";
    return new KubernetesSerialization()
        .unmarshal(header + Files.readString(LocalPods.FILES.resolve(PATCH)), StatefulSet.class)
        .getSpec()
        .getTemplate()
        .getSpec();
  }

  static List<HasMetadata> read(String... files) throws IOException {
    KubernetesSerialization yaml = new KubernetesSerialization();
    List<HasMetadata> resources = new ArrayList<>();
    for (String file : files) {
      for (String document :
          Files.readString(LocalPods.FILES.resolve(file)).split("(?m)^---$", -1)) {
        resources.add(yaml.<HasMetadata>unmarshal(document));
      }
    }
    return resources;
  }
}
