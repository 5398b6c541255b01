package io.leasehold.harness.deploy;

import static org.awaitility.Awaitility.await;

import io.fabric8.kubernetes.api.model.NodeBuilder;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.api.model.PodTemplateSpec;
import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.client.Config;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.leasehold.servers.Programs;
import io.leasehold.servers.ServerProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;

/** A real kube-scheduler that places the pods of StatefulSets on hosts without a kubelet. */
final class Scheduler implements AutoCloseable {

  private final KubernetesClient client;
  private final ServerProcess process;

  Scheduler(Path directory, KubernetesClient client) throws IOException {
    this.client = client;
    client.resource("apiVersion: v1\nkind: ServiceAccount\nmetadata: {name: default}").create();
    Config config = client.getConfiguration();
    Path file =
        Files.writeString(
            directory.resolve("scheduler.yaml"),
            """
            current-context: test
            contexts: [{name: test, context: {cluster: test, user: test}}]
            clusters: [{name: test, cluster: {server: "%s", certificate-authority: "%s"}}]
            users: [{name: test, user: {token: "%s"}}]
            """
                .formatted(config.getMasterUrl(), config.getCaCertFile(), config.getOauthToken()));
    process =
        ServerProcess.start(
            directory,
            Programs.path("kube-scheduler"),
            "--kubeconfig=" + file,
            "--secure-port=0",
            "--leader-elect=false");
  }

  void addHost(String name) {
    client
        .resource(
            new NodeBuilder()
                .withNewMetadata()
                .withName(name)
                .addToLabels("kubernetes.io/hostname", name)
                .addToLabels("topology.kubernetes.io/zone", "zone")
                .endMetadata()
                .withNewStatus()
                .addToAllocatable("cpu", new Quantity("64"))
                .addToAllocatable("memory", new Quantity("64Gi"))
                .addToAllocatable("pods", new Quantity("64"))
                .endStatus()
                .build())
        .create();
    // The API server taints a new node as not ready.
    client.nodes().withName(name).accept(node -> node.getSpec().getTaints().clear());
  }

  /** Creates a pod without its volumes, and returns its host; empty if it cannot be scheduled. */
  Optional<String> place(String name) {
    String set = name.substring(0, name.lastIndexOf('-'));
    PodTemplateSpec template =
        client.apps().statefulSets().withName(set).get().getSpec().getTemplate();
    template.getSpec().getContainers().forEach(container -> container.getVolumeMounts().clear());
    client
        .resource(
            new PodBuilder()
                .withNewMetadataLike(template.getMetadata())
                .withName(name)
                .addToLabels("statefulset.kubernetes.io/pod-name", name)
                .endMetadata()
                .withSpec(template.getSpec())
                .build())
        .create();
    await()
        .atMost(Duration.ofMinutes(1))
        .until(() -> !pod(name).getStatus().getConditions().isEmpty());
    return hostOf(name);
  }

  Optional<String> hostOf(String name) {
    return Optional.ofNullable(pod(name).getSpec().getNodeName());
  }

  private Pod pod(String name) {
    return client.pods().withName(name).get();
  }

  @Override
  public void close() {
    process.close();
  }
}
