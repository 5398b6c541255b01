package com.example.shop;

import static com.example.support.Waits.awaitAsserted;
import static org.assertj.core.api.Assertions.assertThat;

import com.example.support.FreePorts;
import com.example.support.JavaProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.yaml.snakeyaml.Yaml;

/** Runs the Compose file's services as local processes, with their host names on loopback. */
final class QuickStartIT {

  private static final Path DOCS = Path.of("../../../../docs");
  private static final String JAR = System.getProperty("application.jar");
  private static final Pattern TASK = Pattern.compile("Consuming (\\d) with token (\\d+)\\R");
  private static final Pattern REPORT =
      Pattern.compile("Sent the report of \\S+0Z with token \\d+");

  @TempDir Path directory;
  private final List<JavaProcess> started = new ArrayList<>();

  @AfterEach
  void killAll() {
    started.forEach(JavaProcess::kill);
  }

  @Test
  void manualPrintsTheseFiles() throws IOException {
    String page = Files.readString(DOCS.resolve("quickstart.md"));

    for (String file :
        List.of(
            "src/main/java/com/example/shop/ShopApplication.java",
            "src/main/resources/application.yaml",
            "src/test/java/com/example/shop/InMemoryLeasesConfiguration.java")) {
      assertThat(page).contains(Files.readString(Path.of(file)));
    }
  }

  @Test
  void threeMembersARemoteClientAndAFourthInstanceShareTheWork() throws Exception {
    int clientPort = FreePorts.next();
    startServices(clientPort, LocalDate.now(ZoneOffset.UTC));
    awaitAsserted(() -> {
      assertThat(owners()).hasSize(6).containsValues(started.toArray(JavaProcess[]::new));
      assertThat(started).anyMatch(service -> REPORT.matcher(service.output()).find());
    });

    JavaProcess client = startDocumentedClient(clientPort);
    awaitAsserted(() -> assertThat(owners()).containsValue(client));

    JavaProcess fourth =
        JavaProcess.start(
            directory,
            "-jar",
            JAR,
            "--leasehold.id=n4",
            "--leasehold.connect=127.0.0.1:" + clientPort);
    started.add(fourth);
    awaitAsserted(() -> assertThat(owners()).containsValue(fourth));

    JavaProcess stopped = started.get(2);
    stopped.terminate();
    assertThat(stopped.output()).containsOnlyOnce("leaving the group");
    awaitAsserted(() -> assertThat(owners()).hasSize(6).doesNotContainValue(stopped));
  }

  @Test
  void emptyVolumesFormNoClusterAfterTheDateOfTheFirstStart() throws Exception {
    startServices(FreePorts.next(), LocalDate.now(ZoneOffset.UTC).minusDays(2));

    awaitAsserted(() ->
        assertThat(started)
            .map(JavaProcess::output)
            .allMatch(output -> output.matches("(?s).*no listed member.*has passed.*")));
    assertThat(owners()).isEmpty();
  }

  @Test
  void yamlNeedsNoQuotesAroundTheBootstrapDate() throws Exception {
    String yaml =
        "leasehold: {cluster: shop, id: n1, dir: data, members: 'n1=127.0.0.1:%s', bootstrap: 2026-03-31}"
            .formatted(FreePorts.next());
    Path file = Files.writeString(directory.resolve("member.yaml"), yaml);

    started.add(JavaProcess.start(directory, "-jar", JAR, "--spring.config.location=" + file));

    awaitAsserted(
        () -> assertThat(started.getFirst().output()).contains("date 2026-03-31 has passed"));
  }

  @SuppressWarnings({"unchecked", "NullAway"}) // the Compose format fixes these keys and types
  private void startServices(int clientPort, LocalDate firstStart) throws IOException {
    String compose =
        Files.readString(Path.of("compose.yaml")).replace("2026-03-31", firstStart.toString());
    Path hosts = Files.writeString(directory.resolve("hosts"), "127.0.0.1 localhost n1 n2 n3\n");
    for (String host : List.of("n1", "n2", "n3")) {
      compose = compose.replace(host + ":7101", host + ":" + FreePorts.next());
    }
    Map<String, Map<String, Map<String, Object>>> file = new Yaml().load(compose);
    for (var service : file.get("services").entrySet()) {
      var variables = new HashMap<>((Map<String, String>) service.getValue().get("environment"));
      variables.replaceAll((name, value) -> value.replace("/data", service.getKey()));
      int port = service.getKey().equals("n1") ? clientPort : FreePorts.next();
      variables.replace("LEASEHOLD_CLIENT_PORT", "" + port);
      var command = new ArrayList<>((List<String>) service.getValue().get("command"));
      command.replaceAll(word -> word.replace("/shop.jar", JAR));
      command.set(0, "-Djdk.net.hosts.file=" + hosts); // in place of "java"
      started.add(JavaProcess.start(directory, variables, command.toArray(String[]::new)));
    }
  }

  /** Its only configuration is the remote client's YAML in spring.md. */
  private JavaProcess startDocumentedClient(int port) throws IOException {
    String yaml =
        Pattern.compile("(?s)## Remote client.*?```yaml\n(.*?)```")
            .matcher(Files.readString(DOCS.resolve("spring.md")))
            .results()
            .findFirst()
            .orElseThrow()
            .group(1);
    Path file =
        Files.writeString(directory.resolve("client.yaml"), yaml.replaceAll(":720\\d", ":" + port));
    JavaProcess client =
        JavaProcess.start(directory, "-jar", JAR, "--spring.config.location=" + file);
    started.add(client);
    return client;
  }

  /** Returns the process that has had the greatest token of each partition. */
  private Map<String, JavaProcess> owners() {
    Map<Long, Map.Entry<String, JavaProcess>> byToken = new TreeMap<>();
    for (JavaProcess process : started) {
      for (MatchResult task : TASK.matcher(process.output()).results().toList()) {
        byToken.put(Long.valueOf(task.group(2)), Map.entry(task.group(1), process));
      }
    }
    Map<String, JavaProcess> owners = new TreeMap<>();
    byToken.values().forEach(task -> owners.put(task.getKey(), task.getValue()));
    return owners;
  }
}
