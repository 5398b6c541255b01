package io.leasehold.harness.deploy;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.harness.process.ChildProcess;
import io.leasehold.harness.process.JsonClient;
import io.leasehold.harness.process.Processes;
import io.leasehold.harness.process.Program;
import io.leasehold.server.Main;
import io.leasehold.testing.FreePorts;
import java.io.IOException;
import java.net.http.HttpClient;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/** Runs "Embedded members" of deployment.md, with a loopback address and a directory per host. */
@NullMarked
final class ProductionHosts implements AutoCloseable {

  static final List<String> IDS = List.of("n1", "n2", "n3");

  /** The libraries, without the server's classes and the tests' logging configuration. */
  static final String LIBRARIES =
      Pattern.compile(":")
          .splitAsStream(System.getProperty("java.class.path"))
          .filter(entry -> !entry.matches(".*(cluster-harness/|test-classes|-tests\\.jar).*"))
          .collect(joining(":"));

  private final Path directory;
  private final int raftPort = FreePorts.next();
  private final int clientPort = FreePorts.next();
  private final int httpPort = FreePorts.next();
  private final Processes processes = new Processes(Duration.ofMinutes(2));
  private final HttpClient http = JsonClient.newHttp().build();

  ProductionHosts(Path directory) {
    this.directory = directory;
  }

  /** Returns the section's only code block that contains the text. */
  static String block(String text) throws IOException {
    return block("deployment.md", "Embedded members", text);
  }

  private static String block(String page, String heading, String text) throws IOException {
    String content = Files.readString(LocalPods.FILES.resolveSibling(page));
    String section = content.substring(content.indexOf("\n## " + heading + "\n") + 1);
    List<String> blocks =
        Pattern.compile("(?s)```\\w+\n(.*?)```")
            .matcher(section.split("\n## ", 2)[0])
            .results()
            .map(match -> match.group(1))
            .filter(block -> block.contains(text))
            .toList();
    assertThat(blocks).as("blocks with %s", text).hasSize(1);
    return blocks.getFirst();
  }

  /** Follows steps 1 and 2, with {@link #LIBRARIES} in place of Maven's copies. */
  void install() throws Exception {
    Files.copy(LocalPods.FILES.resolve("secrets.sh"), directory.resolve("secrets.sh"));
    Files.write(
        directory.resolve("hosts"),
        Stream.concat(
                Stream.of("127.0.0.1 localhost"),
                IDS.stream().map(id -> address(id) + " " + id + ".shop.example"))
            .toList());
    Files.writeString(directory.resolve("Shop.java"), block("class Shop"));
    Files.writeString(
        directory.resolve("logback.xml"), block("monitoring.md", "Logging", "<configuration>"));
    run(0, block("secrets.sh") + block("javac").replaceFirst("mvn .*", ""));
    for (String id : IDS) {
      Path etc = Files.createDirectories(directory.resolve(id + "/etc"));
      for (String file : List.of(id + ".key", id + ".crt", "ca.crt")) {
        Files.copy(directory.resolve("leasehold-members/" + file), etc.resolve(file));
      }
      String settings =
          block("http.port=")
              .replaceAll("(?<=id=|/)n1", id)
              .replace("bootstrap=2026-03-31", "bootstrap=" + LocalDate.now(ZoneOffset.UTC));
      Files.writeString(etc.resolve("shop.properties"), localize(id, settings));
    }
  }

  /** Starts a command on a host, and replaces that host's log. */
  void start(String id, String command) throws IOException {
    shell(id, "exec " + command);
  }

  /** Runs commands in the operator's shell, asserts their exit code, and returns their output. */
  String run(int exitCode, String commands) throws Exception {
    String launcher = "leasehold() { java -cp \"$SERVER\" " + Main.class.getName() + " \"$@\"; }\n";
    String variables = block("LEASEHOLD_CONNECT").replaceFirst("until .*", "");
    int actual = shell("operator", launcher + variables + commands).awaitExit();
    assertThat(actual).as("%s", log("operator")).isEqualTo(exitCode);
    return log("operator");
  }

  String log(String id) throws IOException {
    return Files.readString(directory.resolve(id + ".log"));
  }

  ChildProcess process(String id) {
    return processes.get(id);
  }

  HttpResponse<String> get(String id, String path) {
    return JsonClient.of(http, "http://" + address(id) + ":" + httpPort).get(path).join();
  }

  private static String address(String id) {
    return "127.0.0.1" + id.substring(1);
  }

  /** Replaces a stopped member's data directory with an empty one. */
  void loseDisk(String id) throws IOException {
    Files.move(directory.resolve(id + "/leases"), directory.resolve(id + "/lost"));
  }

  private ChildProcess shell(String id, String commands) throws IOException {
    Map<String, String> variables = new HashMap<>();
    variables.put("PATH", System.getProperty("java.home") + "/bin:" + System.getenv("PATH"));
    variables.put(
        "JDK_JAVA_OPTIONS",
        "-XX:TieredStopAtLevel=1 -XX:+UseSerialGC -Xmx512m -Djdk.net.hosts.file=hosts");
    variables.put("LIBRARIES", LIBRARIES);
    variables.put("SERVER", System.getProperty("java.class.path"));
    Path log = Files.writeString(directory.resolve(id + ".log"), "");
    Program shell = Program.of("sh", "-ec", localize(id, commands));
    return processes.start(id, shell.variables(variables).in(directory).logTo(log));
  }

  private String localize(String id, String text) {
    return text.replace("0.0.0.0", id + ".shop.example")
        .replaceAll("\\b7101\\b", String.valueOf(raftPort))
        .replaceAll("\\b7201\\b", String.valueOf(clientPort))
        .replaceAll("\\b8080\\b", String.valueOf(httpPort))
        .replace("/etc/shop", id + "/etc")
        .replace("/var/lib/shop", id)
        .replace("target/dependency/*", "$LIBRARIES");
  }

  @Override
  public void close() {
    processes.close();
  }
}
