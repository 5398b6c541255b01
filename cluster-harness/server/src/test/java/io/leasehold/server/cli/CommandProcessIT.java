package io.leasehold.server.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.leasehold.server.Main;
import io.leasehold.server.http.HttpNodes;
import io.leasehold.testing.FreePorts;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Commands in their own process, which has a locale and receives signals. */
@EnabledOnOs(OS.LINUX)
final class CommandProcessIT {
  @TempDir Path directory;
  private final List<Process> started = new ArrayList<>();

  @AfterEach
  void stop() {
    started.forEach(Process::destroyForcibly);
  }

  @Test
  void asciiLocaleGarblesNeitherArgumentsNorOutput() throws Exception {
    try (HttpNodes nodes = new HttpNodes()) {
      String http = hold(nodes, "%E8%AB%8B%E6%B1%82");

      Run get = run("C", "get 請求" + http);
      assertThat(get.err()).contains("locale", "LC_ALL=C.UTF-8");
      assertThat(get.code()).isEqualTo(2);
      assertThat(run("C", "leases --json" + http).out()).contains("\"name\":\"請求\"");
      assertThat(run("C", "leases" + http).out()).contains("請求");
    }
  }

  @Test
  void utf8LocaleRejectsInvalidBytesButNotTheReplacementCharacter() throws Exception {
    try (HttpNodes nodes = new HttpNodes()) {
      String http = hold(nodes, "%EF%BF%BD");

      assertThat(run("C.UTF-8", "get \uFFFD" + http).code()).isZero();
      assertThat(run("C.UTF-8", "get $(printf '\\374')" + http).err()).contains("locale");
    }
  }

  @Test
  void relativePathInAGarbledWorkingDirectoryIsRejected() throws Exception {
    Run run = finish(startScript("C", "mkdir ü; (cd ü; \"$@\" snapshot status a.zip); rmdir ü"));

    assertThat(run.err()).contains("working directory", "LC_ALL=C.UTF-8");
  }

  @Test
  void unwritableTemporaryDirectoryIsNotBlamedOnTheBackup() throws Exception {
    String script =
        "java=$1; shift; \"$java\" -Djava.io.tmpdir=script \"$@\" snapshot status a.zip";

    assertThat(finish(startScript("C", script)).err())
        .contains("-Djava.io.tmpdir=DIR")
        .doesNotContain("another backup");
  }

  @ParameterizedTest
  @ValueSource(strings = {"leases --json", "get a", "watch"})
  void outputToAFullDiskIsAnError(String command) throws Exception {
    try (HttpNodes nodes = new HttpNodes()) {
      Run run = run("C", command + hold(nodes, "a") + " > /dev/full");

      assertThat(run.code()).isEqualTo(1);
      assertThat(run.err()).hasLineCount(1).contains("cannot write to stdout");
    }
  }

  @Test
  void changeWhoseOutputIsLostWarnsAndKeepsItsExitCode() throws Exception {
    try (HttpNodes nodes = new HttpNodes()) {
      Run run = run("C", "revoke a" + hold(nodes, "a") + " > /dev/full");

      assertThat(run.code()).isZero();
      assertThat(run.err()).contains("warning: cannot write to stdout");
    }
  }

  @Test
  void pipeWithoutAReaderIsNoError() throws Exception {
    try (HttpNodes nodes = new HttpNodes()) {
      // Opens the pipe for writing while it has a reader, and then closes that reader.
      String closedPipe = "mkfifo pipe; exec 3<>pipe >pipe 3<&-; ";

      Run run = finish(startScript("C", closedPipe + "exec \"$@\" watch" + hold(nodes, "a")));

      assertThat(run.code()).isZero();
      assertThat(run.err()).isEmpty();
    }
  }

  @Test
  void redirectedOutputHasColoursOnlyIfTheyAreForced() throws Exception {
    String help = "unset NO_COLOR; TERM=xterm CLICOLOR_FORCE=%s \"$@\" get --help";

    assertThat(finish(startScript("C", help.formatted(0))).out())
        .contains("Usage")
        .doesNotContain("\u001b");
    assertThat(finish(startScript("C", help.formatted(1))).out()).contains("\u001b");
  }

  @Test
  void runWithoutProcWarnsAndStillRunsItsCommand() throws Exception {
    assumeTrue(finish(startScript("C", "unshare -Urm true")).code() == 0, "needs user namespaces");
    int port = FreePorts.next();
    Path out = directory.resolve("node.out");
    startScript(
        "C",
        "exec \"$@\" node --id=n1 --dir=n1 --http=0 --client-port=%s --members=n1=127.0.0.1:%s > node.out 2>&1"
            .formatted(port, FreePorts.next()));
    await()
        .atMost(Duration.ofMinutes(1))
        .until(() -> Files.exists(out) && Files.readString(out).contains("n1 ready"));
    String job = " \"$@\" run --connect=127.0.0.1:%s --lease=a --wait=1m echo ran".formatted(port);
    // Without /proc, the java program cannot find its libraries.
    String withoutProc =
        "LD_LIBRARY_PATH=${1%/bin/java}/lib unshare -Urm sh -c 'mount -t tmpfs none /proc && exec \"$@\"' sh";

    assertThat(finish(startScript("C", job))).isEqualTo(new Run(0, "ran\n", ""));
    Run run = finish(startScript("C", withoutProc + job));
    assertThat(run.err()).contains("warning: cannot find background jobs", "mount /proc");
    assertThat(run.out()).isEqualTo("ran\n");
    assertThat(run.code()).isZero();
  }

  @Test
  void restoreIntoAnEmptyDirCausesAWarning() throws Exception {
    Run run =
        run(
            "C",
            "snapshot restore a.zip --id=n1 --members=n1=127.0.0.1:7101 --cluster=new --dir ''");

    assertThat(run.err()).contains("warning: --dir is empty", directory.toRealPath().toString());
  }

  @Test
  void sigtermDuringASaveOverHttpLeavesNoFile() throws Exception {
    try (FakeServer stalled =
        new FakeServer(exchange -> {
          exchange.getResponseHeaders().add("Content-Type", "application/zip");
          exchange.sendResponseHeaders(200, 2_000);
          exchange.getResponseBody().write(new byte[1_000]);
          exchange.getResponseBody().flush();
        })) {
      assertTerminatedSaveLeavesNothing("--http=" + stalled.address());
    }
  }

  @Test
  void sigtermDuringASaveFromAClientPortLeavesNoFile() throws Exception {
    try (ServerSocket silent = new ServerSocket(0, 10, InetAddress.getByName("127.0.0.1"))) {
      assertTerminatedSaveLeavesNothing("--connect=127.0.0.1:" + silent.getLocalPort());
    }
  }

  @Test
  void nodeExitsWithOneWhenItsMemberNeedsARestart() throws Exception {
    Process node =
        start(
            "C",
            "node --id=n1 --dir=n1 --http=0 --log-to=stderr --exit-on-failure --members=n1=127.0.0.1:"
                + FreePorts.next());
    Path out = directory.resolve("out");
    await()
        .atMost(Duration.ofMinutes(1))
        .until(() -> Files.exists(out) && Files.readString(out).contains("n1 ready"));
    Path lock = directory.resolve("n1/store/node.lock");

    // The member stops when another process has taken over its data directory.
    Path other = directory.resolve("other.lock");
    try (FileChannel channel =
        FileChannel.open(other, StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
      var _ = channel.lock();
      Files.move(other, lock, StandardCopyOption.ATOMIC_MOVE);

      Run run = finish(node);
      assertThat(run.err()).contains("exiting, because the member needs a restart", "node.lock");
      assertThat(run.code()).isEqualTo(1);
    }
  }

  private void assertTerminatedSaveLeavesNothing(String connection) throws Exception {
    Path backups = Files.createDirectory(directory.resolve("backups"));
    Process save = start("C", "snapshot save backups/leases.zip " + connection);
    await()
        .atMost(Duration.ofMinutes(1))
        .until(() -> {
          try (Stream<Path> files = Files.walk(backups)) {
            return files.anyMatch(Files::isRegularFile);
          }
        });

    save.destroy();

    assertThat(finish(save).code()).isEqualTo(143);
    assertThat(backups).isEmptyDirectory();
  }

  /** Acquires a lease, and returns the option that reaches its node. */
  private static String hold(HttpNodes nodes, String encodedName) {
    String path = "/leases/" + encodedName + "/acquire";
    assertThat(
            nodes
                .send("n1", "POST", path, "{\"owner\":\"a\",\"ttl\":\"1m\",\"renewal\":\"node\"}")
                .statusCode())
        .isEqualTo(200);
    return " --http=" + nodes.address("n1");
  }

  private Run run(String locale, String arguments) throws Exception {
    return finish(start(locale, arguments));
  }

  /** Passes the arguments in a script, so that this JVM's locale does not change them. */
  private Process start(String locale, String arguments) throws IOException {
    return startScript(locale, "exec \"$@\" " + arguments);
  }

  private Process startScript(String locale, String script) throws IOException {
    Files.writeString(directory.resolve("script"), "exec > out 2> err; " + script);
    ProcessBuilder builder =
        new ProcessBuilder(
            "sh",
            "script",
            Path.of(System.getProperty("java.home"), "bin", "java").toString(),
            "-XX:TieredStopAtLevel=1",
            "-XX:+UseSerialGC",
            "--enable-native-access=ALL-UNNAMED", // as in the jar's manifest
            "-cp",
            System.getProperty("java.class.path"),
            Main.class.getName());
    builder.environment().put("LC_ALL", locale);
    Process process = builder.directory(directory.toFile()).start();
    started.add(process);
    return process;
  }

  private Run finish(Process process) throws Exception {
    assertThat(process.waitFor(1, TimeUnit.MINUTES)).isTrue();
    return new Run(
        process.exitValue(),
        Files.readString(directory.resolve("out")),
        Files.readString(directory.resolve("err")));
  }

  @Test
  void nodeWithoutAQuorumDoesNotExit() throws Exception {
    Process node =
        start(
            "C",
            "node --id=n1 --dir=n1 --http=0 --log-to=stderr --exit-on-failure --members=n1=127.0.0.1:%s,n2=127.0.0.1:%s,n3=127.0.0.1:%s"
                .formatted(FreePorts.next(), FreePorts.next(), FreePorts.next()));
    Path err = directory.resolve("err");
    await()
        .atMost(Duration.ofMinutes(1))
        .until(() -> Files.exists(err) && Files.readString(err).contains("n1 is ready at"));

    assertThat(node.waitFor(3, TimeUnit.SECONDS)).isFalse();
  }
}
