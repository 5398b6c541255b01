package io.leasehold.harness.deploy;

import static io.leasehold.harness.TestPrograms.testClass;
import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.EnvVar;
import io.fabric8.kubernetes.api.model.EnvVarSource;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.PodTemplateSpec;
import io.fabric8.kubernetes.api.model.Probe;
import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.Volume;
import io.fabric8.kubernetes.api.model.VolumeMount;
import io.fabric8.kubernetes.api.model.apps.Deployment;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.leasehold.Lease;
import io.leasehold.LeaseSettings;
import io.leasehold.harness.process.ChildProcess;
import io.leasehold.harness.process.FreePorts;
import io.leasehold.harness.process.JsonClient;
import io.leasehold.harness.process.NodePlan;
import io.leasehold.harness.process.Program;
import io.leasehold.raft.Leasehold;
import java.io.IOException;
import java.net.http.HttpClient;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.LocalDate;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Runs the pods of a manifest as local processes. Each gets a loopback address in place of the
 * wildcard, free ports in place of its declared ones, and directories in place of its volumes.
 */
final class LocalPods implements AutoCloseable {

  private record Pod(PodTemplateSpec template, String address) {
    Container container() {
      return template.getSpec().getContainers().getFirst();
    }
  }

  /** Stands in for the user's image. */
  static final class Application {
    private Application() {}

    public static void main(String[] args) throws InterruptedException {
      String pod = System.getenv("POD");
      // The pods of an autoscaled application all work at once, so each acquires its own lease.
      String name = System.getenv("LEASEHOLD_ROLE") == null ? "orders" : pod;
      Lease lease =
          Leasehold.startFromEnvironment()
              .lease(LeaseSettings.of(name, pod, Duration.ofSeconds(2)));
      while (!lease
          .acquire(Duration.ofHours(1))
          .exceptionally(_ -> false)
          .toCompletableFuture()
          .join()) {
        System.out.println("retrying");
      }
      System.out.println("working with token " + lease.fencingToken().orElseThrow());
      Thread.currentThread().join(); // Keep the JVM alive: a remote client has only daemon threads.
    }
  }

  static final Path FILES =
      Path.of(System.getProperty("basedir", "."), "../docs/deploy").toAbsolutePath();

  private static final Path LAUNCHER =
      FILES.resolve("../../cluster-harness/server/target/leasehold");

  private static final int AUTOSCALED_REPLICAS = 4;

  private final Path directory;
  private final Map<String, Pod> pods = new LinkedHashMap<>();
  private final Map<String, String> ports = new HashMap<>();
  private final Map<String, ChildProcess> processes = new HashMap<>();
  private final HttpClient http = JsonClient.newHttp().build();
  private int daysPassed;

  LocalPods(Path directory, List<HasMetadata> resources) throws IOException {
    this.directory = directory;
    List<String> hosts = new ArrayList<>(List.of("127.0.0.1 localhost"));
    List<String> script =
        new ArrayList<>(List.of("sh", FILES.resolve("secrets.sh").toString(), "shop"));
    for (HasMetadata resource : resources) {
      if (resource instanceof Deployment deployment) {
        add(deployment, deployment.getSpec().getTemplate(), deployment.getSpec().getReplicas());
      } else if (resource instanceof StatefulSet set) {
        assertThat(set.getSpec().getPodManagementPolicy()).isEqualTo("Parallel");
        String service = set.getSpec().getServiceName();
        assertThat(resources).anyMatch(other -> publishes(other, set), "publishes the pods' names");
        int replicas = Objects.requireNonNullElse(set.getSpec().getReplicas(), AUTOSCALED_REPLICAS);
        for (String name : add(set, set.getSpec().getTemplate(), replicas)) {
          hosts.add(
              "%s %s.%s %2$s.%3$s.default.svc %3$s"
                  .formatted(pods.get(name).address(), name, service));
          script.add(name);
        }
      }
    }
    Files.write(directory.resolve("hosts"), hosts);
    Program.of(script).in(directory).output();
  }

  private static boolean publishes(HasMetadata resource, StatefulSet set) {
    Map<String, String> labels = set.getSpec().getTemplate().getMetadata().getLabels();
    return resource instanceof Service service
        && service.getMetadata().getName().equals(set.getSpec().getServiceName())
        && "None".equals(service.getSpec().getClusterIP())
        && Boolean.TRUE.equals(service.getSpec().getPublishNotReadyAddresses())
        && labels.entrySet().containsAll(service.getSpec().getSelector().entrySet());
  }

  private List<String> add(HasMetadata owner, PodTemplateSpec template, int replicas) {
    List<String> names = new ArrayList<>();
    for (int i = 0; i < replicas; i++) {
      Pod pod = new Pod(template, "127.0.0." + (pods.size() + 2));
      names.add(owner.getMetadata().getName() + "-" + i);
      pods.put(names.get(i), pod);
      pod.container()
          .getPorts()
          .forEach(port ->
              ports.computeIfAbsent(
                  port.getContainerPort().toString(),
                  _ -> FreePorts.find(1).getFirst().toString()));
    }
    return names;
  }

  /** Moves the bootstrap date of later starts back, which stands in for the passing of days. */
  void passDays(int days) {
    daysPassed += days;
  }

  /** Replaces a stopped pod's volume with an empty one. */
  void loseVolume(String name) throws IOException {
    Files.move(directory.resolve(name), directory.resolve(name + ".lost"));
  }

  void start(String... names) throws IOException {
    for (String name : names) {
      Container container = pods.get(name).container();
      Map<String, String> fields = Map.of("metadata.name", name, "metadata.namespace", "default");
      Map<String, String> variables = new HashMap<>();
      for (EnvVar variable : container.getEnv()) {
        EnvVarSource source = variable.getValueFrom();
        if (source == null) {
          variables.put(variable.getName(), localized(variable.getValue(), name, variables));
        } else {
          variables.put(variable.getName(), fields.get(source.getFieldRef().getFieldPath()));
        }
      }
      variables.computeIfPresent(
          "LEASEHOLD_BOOTSTRAP",
          (_, date) -> LocalDate.parse(date).minusDays(daysPassed).toString());
      Program program = entryPoint(container, variables);
      for (String argument : container.getArgs()) {
        program.arguments(localized(argument, name, variables));
      }
      Path output = Files.writeString(directory.resolve(name + ".out"), "");
      program.variables(variables).in(directory).logTo(output);
      processes.put(name, program.start(name, Duration.ofMinutes(2)));
    }
  }

  /** Returns the image's entry point, and adds the image's variables. */
  private Program entryPoint(Container container, Map<String, String> variables)
      throws IOException {
    assertThat(container.getCommand()).isEmpty();
    List<String> jvm = new ArrayList<>(NodePlan.SMALL_JVM);
    jvm.add("-Djdk.net.hosts.file=" + directory.resolve("hosts"));
    if (!container.getImage().startsWith("leasehold:")) {
      return testClass(Application.class).options(jvm);
    }
    // A regular file stands in for an unwritable directory.
    assertThat(container.getSecurityContext().getReadOnlyRootFilesystem()).isTrue();
    jvm.add("-Djava.io.tmpdir=" + directory.resolve("hosts"));
    jvm.add("-Dorg.apache.ratis.thirdparty.io.netty.native.workdir=" + directory.resolve("hosts"));
    String image = Files.readString(FILES.resolve("Dockerfile"));
    assertThat(image).contains("ENTRYPOINT [\"leasehold\"]");
    Pattern.compile("(?m)^ENV (\\w+)=\"?([^\"\\n]*)")
        .matcher(image)
        .results()
        .forEach(variable -> variables.putIfAbsent(variable.group(1), variable.group(2)));
    variables.merge("JAVA_OPTS_LEASEHOLD", String.join(" ", jvm), (a, b) -> a + " " + b);
    variables.put("JAVA_HOME", System.getProperty("java.home"));
    return Program.of(LAUNCHER);
  }

  /**
   * Runs a shell script as the admin, as through a port forward to one pod, and returns its output.
   */
  String administer(String pod, String script) throws IOException {
    return Program.of("sh", "-c", script)
        .in(directory)
        .variables(
            Map.of(
                "PATH",
                LAUNCHER.getParent() + ":" + System.getenv("PATH"),
                "JAVA_HOME",
                System.getProperty("java.home"),
                "LEASEHOLD_CLUSTER",
                "shop",
                "LEASEHOLD_CONNECT",
                pods.get(pod).address() + ":" + ports.get("7201"),
                "LEASEHOLD_DISCOVERY",
                "false",
                "LEASEHOLD_TLS_KEY",
                "leasehold-admin/admin.key",
                "LEASEHOLD_TLS_CERTIFICATES",
                "leasehold-admin/admin.crt",
                "LEASEHOLD_TLS_TRUSTED",
                "leasehold-admin/ca.crt"))
        .output();
  }

  private String localized(String original, String name, Map<String, String> variables)
      throws IOException {
    Pod pod = pods.get(name);
    String text =
        Pattern.compile("\\d+")
            .matcher(original.replace("0.0.0.0", pod.address()))
            .replaceAll(number -> ports.getOrDefault(number.group(), number.group()));
    for (VolumeMount mount : pod.container().getVolumeMounts()) {
      if (mount.getMountPath().equals("/tmp")) {
        // No setting refers to /tmp, and replacing it could corrupt local paths that contain it.
        continue;
      }
      Path local = Files.createDirectories(directory.resolve(name + "/lost+found")).getParent();
      for (Volume volume : pod.template().getSpec().getVolumes()) {
        if (volume.getName().equals(mount.getName())) {
          local = directory.resolve(volume.getSecret().getSecretName());
        }
      }
      text = text.replace(mount.getMountPath(), local.toString());
    }
    return Pattern.compile("\\$\\((\\w+)\\)")
        .matcher(text)
        .replaceAll(reference -> Matcher.quoteReplacement(variables.get(reference.group(1))));
  }

  /** Returns the HTTP status of one of the pod's probes. */
  int probe(String name, Function<Container, Probe> which) {
    Pod pod = pods.get(name);
    Probe probe = which.apply(pod.container());
    String port =
        pod.container().getPorts().stream()
            .filter(declared -> declared.getName().equals(probe.getHttpGet().getPort().getStrVal()))
            .map(declared -> ports.get(declared.getContainerPort().toString()))
            .findFirst()
            .orElseThrow();
    JsonClient kubelet =
        JsonClient.of(http, "http://" + pod.address() + ":" + port)
            .withTimeout(Duration.ofSeconds(probe.getTimeoutSeconds()));
    return kubelet.get(probe.getHttpGet().getPath()).join().statusCode();
  }

  String output(String name) throws IOException {
    return Files.readString(directory.resolve(name + ".out"));
  }

  void assertRunning() throws IOException {
    for (ChildProcess pod : processes.values()) {
      assertThat(pod.isAlive()).as("%s: %s", pod.name(), output(pod.name())).isTrue();
    }
  }

  /** Sends SIGTERM and waits for the exit. */
  void delete(String name) {
    processes.remove(name).stop();
  }

  /** Kills all pods. */
  void deleteAll() {
    processes.values().forEach(ChildProcess::kill);
    processes.clear();
  }

  @Override
  public void close() {
    deleteAll();
  }
}
