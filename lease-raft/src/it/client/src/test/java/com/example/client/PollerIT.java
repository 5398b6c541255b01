package com.example.client;

import static com.example.support.Waits.awaitAsserted;
import static org.assertj.core.api.Assertions.assertThat;

import com.example.support.FreePorts;
import com.example.support.JavaProcess;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class PollerIT {

  private static final Path JAR = Path.of(System.getProperty("application.jar"));
  private static final Path LIB = JAR.resolveSibling("lib");
  private static final String TOKEN = "Polled with token (\\d+)\\.";

  @Test
  void dependenciesAreAtMost26Megabytes() throws IOException {
    try (Stream<Path> jars = Files.list(LIB)) {
      assertThat(jars.mapToLong(jar -> jar.toFile().length()).sum()).isBetween(1L, 26_000_000L);
    }
  }

  @Test
  void startingAMemberInProductionNamesTheMissingDependency(@TempDir Path directory)
      throws Exception {
    String classPath = JAR.resolveSibling("test-classes") + jarsIn(LIB);
    String port = "" + FreePorts.next();

    assertThat(
            JavaProcess.run(
                1,
                directory,
                "-cp",
                classPath,
                MemberMain.class.getName(),
                port,
                "" + FreePorts.next()))
        .contains("StoreStartException", "depend on lease-raft");
  }

  @Test
  void theSingletonMovesToTheSecondProcess(@TempDir Path directory) throws Exception {
    int port = FreePorts.next();
    try (JavaProcess member =
            JavaProcess.start(
                directory,
                "-cp",
                JavaProcess.CLASS_PATH,
                MemberMain.class.getName(),
                "" + FreePorts.next(),
                "" + port);
        JavaProcess first = startPoller(directory, port)) {
      awaitOutput(member, "Started");
      long firstToken = Long.parseLong(awaitOutput(first, TOKEN).group(1));
      try (JavaProcess second = startPoller(directory, port)) {
        awaitOutput(second, "Started");

        first.terminate();

        assertThat(first.output()).containsOnlyOnce("Singleton poller is stopping");
        assertThat(Long.parseLong(awaitOutput(second, TOKEN).group(1))).isGreaterThan(firstToken);
        assertThat(second.output()).doesNotContain("org.apache.ratis", "Exception");
      }
    }
  }

  /**
   * Sets the JVM's proxy properties to unused ports, so that the client connects only if it ignores
   * them.
   */
  private static JavaProcess startPoller(Path directory, int port) throws IOException {
    return JavaProcess.start(
        directory,
        "-Dhttps.proxyHost=127.0.0.1",
        "-Dhttps.proxyPort=" + FreePorts.next(),
        "-DsocksProxyHost=127.0.0.1",
        "-DsocksProxyPort=" + FreePorts.next(),
        "-Dhttp.nonProxyHosts=",
        "-DsocksNonProxyHosts=",
        "-cp",
        JAR + jarsIn(LIB),
        Poller.class.getName(),
        "localhost:" + port);
  }

  private static String jarsIn(Path directory) {
    return File.pathSeparator + directory + File.separator + "*";
  }

  private static Matcher awaitOutput(JavaProcess process, String regex) {
    awaitAsserted(() -> assertThat(process.output()).containsPattern(regex));
    Matcher matcher = Pattern.compile(regex).matcher(process.output());
    assertThat(matcher.find()).isTrue();
    return matcher;
  }
}
