package io.leasehold.server;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.server.client.NodeClient;
import io.leasehold.servers.ServerProcess;
import io.leasehold.testing.FreePorts;
import java.io.IOException;
import java.io.StringReader;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.Set;
import java.util.TreeSet;
import java.util.jar.JarEntry;
import java.util.jar.JarFile;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Unpacks the server's archive, as a user would. */
@EnabledOnOs(OS.LINUX)
final class ServerArchiveIT {

  private static final Path ARCHIVE = Path.of("target/leasehold-server.tar.gz").toAbsolutePath();

  private static final String PAGE_OR_SCRIPT = "(?<![\\w-])((?:[\\w-]+/)*[\\w-]+[.](?:md|sh))\\b";

  /** The parts of the repository that only a contributor needs. */
  private static final String SOURCES =
      "(lease-api|lease-raft|raft-store|cluster-harness|bench|pom.xml|[.]ci"
          + "|[.]github/(CONTRIBUTING.md|workflows))(/.*)?";

  /** These belong to the manual, because they state the limits of other stores and frameworks. */
  private static final String EXAMPLE_PAGES = "lease-raft/src/it/(.*/)?README[.]md";

  @TempDir Path home;
  private final List<ServerProcess> started = new ArrayList<>();

  @BeforeEach
  void unpack() throws Exception {
    Process tar =
        new ProcessBuilder("tar", "-xf", ARCHIVE.toString(), "--strip-components=1")
            .directory(home.toFile())
            .start();
    assertThat(tar.waitFor()).isZero();
  }

  @AfterEach
  void stopMembers() {
    started.forEach(ServerProcess::close);
  }

  @Test
  void commandOfTheUnitRunsThreeMembersWithoutRoot() throws Exception {
    String command =
        matches("(?m)^ExecStart=(.*)", Files.readString(home.resolve("leasehold.service")))
            .getFirst();
    String members =
        "n1=127.0.0.1:%s,n2=127.0.0.1:%s,n3=127.0.0.1:%s"
            .formatted(FreePorts.next(), FreePorts.next(), FreePorts.next());
    List<HostPort> addresses = new ArrayList<>();
    for (String id : List.of("n1", "n2", "n3")) {
      HostPort http = new HostPort(HostPort.LOOPBACK, FreePorts.next());
      addresses.add(http);
      List<String> words =
          new ArrayList<>(
              List.of(
                  "env",
                  "JAVA_HOME=" + System.getProperty("java.home"),
                  "READY_FILE_LEASEHOLD=" + home.resolve(id + ".ready"),
                  "JAVA_OPTS_LEASEHOLD=-XX:TieredStopAtLevel=1"));
      for (String word : command.replace("--http 8080", "--http " + http).split(" ", -1)) {
        words.add(
            word.replace("/opt/leasehold", home.toString())
                .replace("/etc/leasehold", home.toString()));
      }
      words.addAll(
          List.of(
              "--id=" + id,
              "--members=" + members,
              "--dir=" + home.resolve(id),
              "--client-port=" + FreePorts.next()));
      started.add(ServerProcess.startUnprivileged(home, words.toArray(String[]::new)));
    }

    for (int i = 0; i < started.size(); i++) {
      started.get(i).awaitReady(NodeClient.of(addresses.get(i))::isHealthy);
      Path ready = home.resolve("n" + (i + 1) + ".ready");
      started.get(i).awaitReady(() -> Files.exists(ready));
    }
    assertThat(Files.getAttribute(home.resolve("n1/store"), "unix:uid")).isNotEqualTo(0);
  }

  @Test
  void readmeSetsUpThreeHostsWithTls() throws IOException {
    String readme =
        Files.readString(home.resolve("README.md"))
            .replaceAll("host([123])", "host$1.example")
            .replace("bootstrap=2026-03-31", "bootstrap=" + LocalDate.now(ZoneOffset.UTC))
            .replace("7101", String.valueOf(FreePorts.next()));
    Files.writeString(
        home.resolve("hosts"),
        "127.0.0.1 localhost host1.example\n127.0.0.2 host2.example\n127.0.0.3 host3.example\n");
    String clientPort = String.valueOf(FreePorts.next());
    List<String> steps = matches("(?s)```\\w+\\n(.*?)```", readme.replace("7201", clientPort));
    assertThat(steps).as("certificates, settings, start and check").hasSize(4);

    shell(home, steps.get(0)).awaitSuccessfulExit();
    Map<ServerProcess, NodeClient> members = new LinkedHashMap<>();
    for (String id : List.of("n1", "n2", "n3")) {
      Path host = Files.createDirectory(home.resolve(id));
      for (String file : List.of(id + ".key", id + ".crt", "ca.crt")) {
        Files.copy(home.resolve("secrets/leasehold-members").resolve(file), host.resolve(file));
      }
      Files.createSymbolicLink(host.resolve("leasehold"), home.resolve("leasehold"));
      Properties settings = new Properties();
      String sample = Files.readString(home.resolve("leasehold.properties"));
      settings.load(new StringReader(sample.replace("7201", clientPort)));
      settings.load(new StringReader(steps.get(1).replaceAll("(?m)=n1(?=[.]|$)", "=" + id)));
      try (Writer file = Files.newBufferedWriter(host.resolve("leasehold.properties"))) {
        settings.store(file, null);
      }
      int http = FreePorts.next();
      members.put(
          shell(host, "exec " + steps.get(2).strip().replace("8080", String.valueOf(http))),
          NodeClient.of(new HostPort(HostPort.LOOPBACK, http)));
    }
    members.forEach((member, client) -> member.awaitReady(client::isHealthy));

    // A cold JVM's first request can time out on a busy machine.
    shell(home, "export LEASEHOLD_REQUEST_TIMEOUT=30s\n" + steps.get(3).strip() + " > output")
        .awaitSuccessfulExit();
    assertThat(home.resolve("output")).hasContent("I hold the lease");

    members.keySet().forEach(ServerProcess::close);
    // An earlier date stands in for the passing of days.
    assertEmptiedMembersWait(steps.get(2).strip() + " --bootstrap=2026-03-31");
  }

  private void assertEmptiedMembersWait(String restart) throws IOException {
    List<Path> hosts = Stream.of("n1", "n2", "n3").map(home::resolve).toList();
    Map<ServerProcess, Path> logs = new LinkedHashMap<>();
    for (Path host : hosts) {
      Files.move(host.resolve("data"), host.resolve("lost"));
      Path log = Files.createFile(host.resolve("restart.log"));
      String command = restart.replace("8080", String.valueOf(FreePorts.next()));
      logs.put(shell(host, "exec " + command + " > restart.log 2>&1"), log);
    }
    logs.forEach((member, log) ->
        member.awaitReady(
            () -> Files.readString(log).matches("(?s).*no listed member.*has passed.*")));
  }

  @Test
  void pagesAndScriptsThatItsFilesAndMessagesNameAreIncluded() throws IOException {
    Set<String> named = new TreeSet<>();
    try (Stream<Path> files = Files.list(home)) {
      for (Path file : files.filter(Files::isRegularFile).toList()) {
        if (!file.toString().endsWith(".jar")) {
          named.addAll(matches(PAGE_OR_SCRIPT, Files.readString(file)));
        }
      }
    }
    try (JarFile jar = new JarFile(home.resolve("leasehold-server.jar").toFile())) {
      for (JarEntry entry : Collections.list(jar.entries())) {
        if (entry.getName().matches("io/leasehold/(?!shaded/).*[^/]|reference[.]conf")) {
          byte[] bytes = jar.getInputStream(entry).readAllBytes();
          named.addAll(matches(PAGE_OR_SCRIPT, new String(bytes, ISO_8859_1)));
        }
      }
    }

    assertThat(named)
        .contains("secrets.sh", "docs/configuration.md", "docs/embedding.md")
        .allSatisfy(name -> assertThat(home.resolve(name)).isNotEmptyFile());
  }

  @Test
  void linksOfTheManualResolveExceptThoseToSources() throws IOException {
    Set<String> linked = new TreeSet<>();
    try (Stream<Path> files = Files.walk(home)) {
      for (Path page : files.filter(file -> file.toString().endsWith(".md")).toList()) {
        String prose = Files.readString(page).replaceAll("(?s)```.*?```|`[^`]*`", "code");
        for (String link : matches("]\\(([^):#\\s]+)[)#]", prose)) {
          linked.add(home.relativize(page.resolveSibling(link).normalize()).toString());
        }
      }
    }

    assertThat(linked)
        .contains("docs/deploy/secrets.sh", ".github/CHANGELOG.md")
        .filteredOn(path -> !path.matches(SOURCES) || path.matches(EXAMPLE_PAGES))
        .allSatisfy(path -> assertThat(home.resolve(path)).exists());
  }

  @Test
  void noTwoPathsDifferOnlyInCase() throws IOException {
    try (Stream<Path> files = Files.walk(home)) {
      assertThat(PathCase.clashes(files.map(file -> home.relativize(file).toString()))).isEmpty();
    }
  }

  @Test
  void licencesCoverAllCodeInTheJar() throws IOException {
    Path licences = home.resolve("licenses");
    String index = Files.readString(licences.resolve("README.md"));
    List<String> paths = matches("(?m)`([^`\\n]+)`(?=.*\\|$)", index);

    try (JarFile jar = new JarFile(home.resolve("leasehold-server.jar").toFile())) {
      assertThat(jar.stream().map(JarEntry::getName))
          .contains("META-INF/licenses/README.md", "META-INF/licenses/leveldb.txt")
          .filteredOn(name -> name.matches(".*[.](class|so|jnilib|dll)"))
          .map(name -> name.replaceAll("^META-INF/versions/\\d+/|org/apache/ratis/thirdparty/", ""))
          .filteredOn(name -> paths.stream().noneMatch(name::startsWith))
          .as("code that licenses/README.md does not list")
          .isEmpty();
    }
    assertThat(matches("(?m)\\| ([^|]+) \\|$", index))
        .flatMap(cell -> Stream.of(cell.split(", ", -1)).toList())
        .filteredOn(text -> text.matches(".*[./].*"))
        .hasSizeGreaterThan(20)
        .allSatisfy(text -> assertThat(licences.resolve(text)).isNotEmptyFile());
    assertThat(Files.getPosixFilePermissions(licences.resolve("META-INF/NOTICE")))
        .contains(PosixFilePermission.OTHERS_READ);
    assertThat(licences.resolve("META-INF/NOTICE"))
        .content(UTF_8)
        .startsWith("Leasehold")
        .contains("Apache Ratis", "Prometheus");
  }

  private ServerProcess shell(Path directory, String script) {
    String javaHome = "JAVA_HOME=" + System.getProperty("java.home");
    String hosts = "JAVA_OPTS_LEASEHOLD=-Djdk.net.hosts.file=" + home.resolve("hosts");
    ServerProcess shell =
        ServerProcess.start(directory, "env", javaHome, hosts, "sh", "-ec", script);
    started.add(shell);
    return shell;
  }

  private static List<String> matches(String regex, String text) {
    return Pattern.compile(regex).matcher(text).results().map(match -> match.group(1)).toList();
  }
}
