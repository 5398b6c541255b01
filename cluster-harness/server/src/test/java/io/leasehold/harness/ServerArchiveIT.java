package io.leasehold.harness;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.harness.client.NodeClient;
import io.leasehold.servers.ServerProcess;
import io.leasehold.testing.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.util.ArrayList;
import java.util.List;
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
        matches("(?m)^ExecStart=(.*)", Files.readString(home.resolve("leasehold.service"))).get(0);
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
    }
    assertThat(Files.getAttribute(home.resolve("n1/store"), "unix:uid")).isNotEqualTo(0);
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

  private static List<String> matches(String regex, String text) {
    return Pattern.compile(regex).matcher(text).results().map(match -> match.group(1)).toList();
  }
}
