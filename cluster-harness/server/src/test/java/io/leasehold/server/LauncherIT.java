package io.leasehold.server;

import static java.nio.file.StandardCopyOption.COPY_ATTRIBUTES;
import static java.util.stream.Collectors.toCollection;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.leasehold.server.client.NodeClient;
import io.leasehold.store.member.storage.backup.BackupFile;
import io.leasehold.store.protocol.Release;
import io.leasehold.testing.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the packaged launcher, with the real jar or with a fake {@code java}. */
@EnabledOnOs(OS.LINUX)
final class LauncherIT {

  private static final Path LAUNCHER = Path.of("target/leasehold").toAbsolutePath();
  private static final String OPTIONS = "JAVA_OPTS_LEASEHOLD";

  private record Result(int code, String out, String err) {}

  @TempDir Path directory;

  private final Map<String, String> environment =
      new HashMap<>(Map.of("PATH", "/usr/bin:/bin", "JAVA_HOME", System.getProperty("java.home")));
  private final List<Process> started = new ArrayList<>();

  @AfterEach
  void killProcesses() {
    started.forEach(process -> process.destroyForcibly().onExit().join());
  }

  @Test
  void findsTheJarThroughSymlinksAndPassesArgumentsVerbatim() throws Exception {
    Path home = copyLauncher();
    Path links = Files.createDirectory(directory.resolve("my links"));
    Files.createSymbolicLink(links.resolve("relative"), Path.of("../my home/leasehold"));
    Path link = Files.createSymbolicLink(directory.resolve("absolute"), links.resolve("relative"));
    environment.put("JAVA_HOME", fakeJavaHome().toString());
    environment.put(OPTIONS, "-Xmx64m *");

    List<String> arguments = run(link, "get", "a  b", "", "*").out().lines().toList();

    String jar = arguments.get(arguments.indexOf("-jar") + 1);
    assertThat(Path.of(jar).normalize()).isEqualTo(home.resolve("leasehold-server.jar"));
    assertThat(arguments)
        .contains("-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC")
        .endsWith("-Xmx64m", "*", "-jar", jar, "get", "a  b", "", "*");
  }

  @Test
  void nodeKeepsTheDefaultCompilersAndCollectorEvenOnOneCpu() throws Exception {
    String status = Files.readString(Path.of("/proc/self/status"));
    String cpu = status.replaceFirst("(?s).*Cpus_allowed_list:\\s*(\\d+).*", "$1");
    environment.put("JAVA_HOME", fakeJavaHome().toString());

    Result result = run(Path.of("taskset"), "-c", cpu, LAUNCHER.toString(), "node");

    assertThat(result.err()).isEmpty();
    assertThat(result.out().lines())
        .contains("-jar")
        .noneMatch(option -> option.matches("-XX:(Tiered|Compile|ReservedCodeCache|.Use.*GC).*"));
  }

  @Test
  void usersOptionsFollowThoseOfTheImage() throws Exception {
    Pattern.compile("(?m)^ENV (JAVA\\w+)=\"(.*)\"")
        .matcher(Files.readString(Path.of("../../docs/deploy/Dockerfile")))
        .results()
        .forEach(variable -> environment.put(variable.group(1), variable.group(2)));
    environment.put("JAVA_HOME", fakeJavaHome().toString());
    environment.put(OPTIONS, "-Xss2m");

    assertThat(run(LAUNCHER, "node").out().lines())
        .containsSubsequence("-XX:MaxRAMPercentage=50", "-XX:+ExitOnOutOfMemoryError", "-Xss2m");
  }

  @Test
  void runKeepsBlockedAndIgnoredSignals() throws Exception {
    Path home = fakeJavaHome();
    Files.writeString(home.resolve("bin/java"), "#!/bin/sh\nexec cat /proc/self/status\n");
    environment.put("JAVA_HOME", home.toString());
    Path env = Path.of("/usr/bin/env");
    String blocked = "--block-signal=USR1,40";
    String ignored = "--ignore-signal=HUP";

    Result direct = run(env, blocked, ignored, home.resolve("bin/java").toString());
    Result launched = run(env, blocked, ignored, LAUNCHER.toString(), "run");

    assertThat(signalMasks(launched)).hasSize(2).isEqualTo(signalMasks(direct));
  }

  /** Kubernetes injects seven variables for each Service. */
  @ParameterizedTest
  @CsvSource({"sh, 12000, SERVICE_", "sh, 12000, service.", "sh, 0, ''", "bash --posix, 0, ''"})
  void runPassesOnExactlyItsEnvironment(String shell, int count, String prefix) throws Exception {
    Path home = fakeJavaHome();
    Files.writeString(home.resolve("bin/java"), "#!/bin/sh\ncat /proc/$$/environ\nexit\n");
    environment.put("JAVA_HOME", home.toString());
    environment.putAll(Map.of("db.url", "it's\n$a", "IFS", "x", "SHLVL", "7", "_lh_65", "mine"));
    for (int i = 0; i < count; i++) {
      environment.put(prefix + i + "_PORT_8080_TCP", "tcp://10.96.0.1:8080");
    }
    String[] words = (shell + " " + LAUNCHER.getFileName() + " run").split(" ", -1);
    Files.copy(LAUNCHER, directory.resolve(LAUNCHER.getFileName()));

    Result result = run(Path.of("/usr/bin/env"), words);

    assertThat(result.err()).isEmpty();
    assertThat(new TreeSet<>(List.of(result.out().split("\0", 0))))
        .isEqualTo(
            environment.entrySet().stream()
                .map(Object::toString)
                .collect(toCollection(TreeSet::new)));
  }

  private static List<String> signalMasks(Result status) {
    return status.out().lines().filter(line -> line.matches("Sig(Blk|Ign):.*")).toList();
  }

  @Test
  void usesItsClassDataArchiveEvenIfTheUserSelectsAnotherCollector() throws Exception {
    environment.put(OPTIONS, "-Xshare:on -XX:+UseParallelGC -Xlog:class+load");

    Result result = run(LAUNCHER, "--version");

    assertThat(result.code()).as(result.err()).isZero();
    assertThat(result.out())
        .contains(Main.class.getName() + " source: shared objects file")
        .contains("(release " + Release.NUMBER + ")")
        .doesNotContain("logback.classic.Logger ");
  }

  @Test
  void nodeLoadsItsClassesFromTheArchive() throws Exception {
    HostPort http = new HostPort(HostPort.LOOPBACK, FreePorts.next());
    environment.put(OPTIONS, "-Xshare:on -Xlog:class+load");
    String members = "--members=n1=127.0.0.1:" + FreePorts.next();

    start("node", LAUNCHER, "node", "--id=n1", members, "--dir=data", "--http=" + http);

    await().atMost(Duration.ofMinutes(1)).until(NodeClient.of(http)::isHealthy);
    List<String> archived =
        Pattern.compile("(\\S+) source: shared objects file")
            .matcher(Files.readString(directory.resolve("node.out")))
            .results()
            .map(line -> line.group(1))
            .toList();
    assertThat(archived)
        .contains(
            "io.leasehold.store.member.ratis.LeaseStateMachine",
            "org.apache.ratis.server.impl.RaftServerImpl",
            "org.rocksdb.RocksDB",
            "io.vertx.core.impl.VertxImpl");
  }

  @Test
  void commandsLoadTheirClassesFromTheArchiveAndBuildNoProtobufDescriptors() throws Exception {
    String connect = "--connect=127.0.0.1:" + startNodeWithClientPort();
    environment.put(OPTIONS, "-Xshare:on -Xlog:class+load:file=loaded");
    Files.writeString(directory.resolve("input"), "");

    for (String command : List.of("run %s --lease=job --wait=1m true", "leases %s", "status %s")) {
      Result result = runWith("sh", command.formatted(connect));

      assertThat(result.code()).as(result.err()).isZero();
      assertThat(Files.readAllLines(directory.resolve("loaded")))
          .as(command)
          .anyMatch(line -> line.contains("PlaintextProtocolNegotiator source: shared"))
          .noneMatch(line -> line.matches(".*io\\.leasehold\\.server\\.\\S+ source: file:.*"))
          .noneMatch(line -> line.contains("DescriptorProtos$FileDescriptorProto$1 "));
    }
  }

  /** Returns the client port of a node that serves. */
  private int startNodeWithClientPort() throws IOException {
    HostPort http = new HostPort(HostPort.LOOPBACK, FreePorts.next());
    int clientPort = FreePorts.next();
    start(
        "node",
        LAUNCHER,
        "node",
        "--id=n1",
        "--members=n1=127.0.0.1:" + FreePorts.next(),
        "--dir=data",
        "--http=" + http,
        "--client-port=" + clientPort,
        "--client-monitors=*");
    await().atMost(Duration.ofMinutes(1)).until(NodeClient.of(http)::isHealthy);
    return clientPort;
  }

  /** Otherwise, loading RocksDB prints warnings. */
  @Test
  void trainingRunEnablesNativeAccess() throws Exception {
    environment.put("JAVA_HOME", fakeJavaHome().toString());

    Result result = run(copyLauncher().resolve("leasehold"), "--create-archive");

    assertThat(result.out().lines())
        .containsSubsequence(
            "--enable-native-access=ALL-UNNAMED", "io.leasehold.server.cli.TrainingRun");
  }

  @Test
  void failedTrainingRunKeepsThePreviousArchiveAndLeavesNoFiles() throws Exception {
    Path home = copyLauncher(); // without the jar
    Path archive = Files.writeString(home.resolve("leasehold-server.jsa"), "previous");

    Result result = run(home.resolve("leasehold"), "--create-archive");

    assertThat(result.code()).isNotZero();
    assertThat(result.err()).contains("TrainingRun");
    assertThat(archive).hasContent("previous");
    assertThat(home.toFile().list()).containsOnly("leasehold", "leasehold-server.jsa");
  }

  @Test
  void ignoresAStaleClassDataArchiveSilently() throws Exception {
    Path home = copyLauncher();
    Files.copy(
        LAUNCHER.resolveSibling("leasehold-server.jar"), home.resolve("leasehold-server.jar"));
    Files.createSymbolicLink(
        home.resolve("leasehold-server.jsa"), LAUNCHER.resolveSibling("leasehold-server.jsa"));

    Result result = run(home.resolve("leasehold"), "chaos");

    assertThat(result.code()).isEqualTo(2);
    assertThat(result.out()).isEmpty();
    assertThat(result.err()).startsWith("leasehold: unknown command chaos").hasLineCount(1);
  }

  @Test
  void backupAndRunCommandWorkWithoutATemporaryDirectory() throws Exception {
    HostPort http = new HostPort(HostPort.LOOPBACK, FreePorts.next());
    int clientPort = FreePorts.next();
    Path notADirectory = Files.createFile(directory.resolve("tmp"));
    environment.put(OPTIONS, "-XX:TieredStopAtLevel=1 -Djava.io.tmpdir=" + notADirectory);
    Process node =
        start(
            "node",
            LAUNCHER,
            "node",
            "--id=n1",
            "--members=n1=127.0.0.1:" + FreePorts.next(),
            "--dir=data",
            "--http=" + http,
            "--client-port=" + clientPort,
            "--log-to=stderr");
    await().atMost(Duration.ofMinutes(1)).until(NodeClient.of(http)::isHealthy);

    Result saved = run(LAUNCHER, "snapshot", "save", "backup.zip", "--http=" + http);
    assertThat(saved.code()).as(saved.err()).isZero();
    assertThat(BackupFile.report(directory.resolve("backup.zip"))).isPresent();
    await()
        .untilAsserted(
            () -> assertThat(directory.resolve("data/store/backup.new")).isEmptyDirectory());

    assertRunPassesOnInputAndEnvironment(clientPort);

    node.destroy();
    assertThat(node.waitFor()).isZero();
    assertThat(Files.readString(directory.resolve("node.err")))
        .contains("HTTP client 127.0.0.1", "requests a backup", "shut down gracefully");
    assertThat(directory.resolve("data/node.log")).doesNotExist();
  }

  private void assertRunPassesOnInputAndEnvironment(int clientPort) throws Exception {
    environment.remove(OPTIONS);
    environment.putAll(Map.of("db.url", "it's\n$a \\ \"b\"", "IFS", "x", "PWD", "/elsewhere"));
    Files.writeString(directory.resolve("input"), "input\0");

    Result job =
        run(
            LAUNCHER,
            "run",
            "--connect=127.0.0.1:" + clientPort,
            "--lease=job",
            "--wait=1m",
            "cat",
            "-",
            "/proc/self/environ");

    List<String> expected = new ArrayList<>(List.of("input"));
    environment.forEach((name, value) -> expected.add(name + "=" + value));
    assertThat(job.err()).isEmpty();
    assertThat(job.out().split("\0", 0))
        .filteredOn(entry -> !entry.matches("_?LEASEHOLD_.*"))
        .containsExactlyInAnyOrderElementsOf(expected);
  }

  @Test
  void closedStandardStreamsActLikeDevNull() throws Exception {
    HostPort http = new HostPort(HostPort.LOOPBACK, FreePorts.next());
    int clientPort = FreePorts.next();
    environment.put(OPTIONS, "-XX:TieredStopAtLevel=1");
    start(
        "node",
        LAUNCHER,
        "node",
        "--id=n1",
        "--members=n1=127.0.0.1:" + FreePorts.next(),
        "--dir=data",
        "--http=" + http,
        "--client-port=" + clientPort);
    await().atMost(Duration.ofMinutes(1)).until(NodeClient.of(http)::isHealthy);
    String job =
        "run --connect=127.0.0.1:%s --lease=job --wait=1m sh -ec '[ -z \"$(head -c 1 | od -An)\" ]; echo; echo >&2; exit 7'"
            .formatted(clientPort);
    Files.writeString(directory.resolve("input"), "");

    for (String closed : List.of(">&-", "<&-", "2>&-", "<&- >&- 2>&-")) {
      Result status = runWith("sh", "status --http=" + http + " " + closed);
      assertThat(status.code()).as(closed).isZero();
      assertThat(status.err()).as(closed).isEmpty();
      assertThat(runWith("sh", job + " " + closed).code()).as(closed).isEqualTo(7);
      assertThat(runWith("bash --posix", job + " " + closed).code()).as(closed).isEqualTo(7);
    }
  }

  /** Runs the launcher as a system would whose {@code /bin/sh} is this shell. */
  private Result runWith(String shell, String arguments) throws Exception {
    String script = "exec %s \"$0\" %s".formatted(shell, arguments);
    return run(Path.of("/bin/sh"), "-c", script, LAUNCHER.toString());
  }

  private Path copyLauncher() throws IOException {
    Path home = Files.createDirectory(directory.resolve("my home"));
    Files.copy(LAUNCHER, home.resolve("leasehold"), COPY_ATTRIBUTES);
    return home;
  }

  /** Returns a directory whose {@code bin/java} prints its arguments. */
  private Path fakeJavaHome() throws IOException {
    Path home = directory.resolve("my java");
    Path java = Files.createDirectories(home.resolve("bin")).resolve("java");
    Files.writeString(java, "#!/bin/sh\nprintf '%s\\n' \"$@\"\n");
    Files.setPosixFilePermissions(java, PosixFilePermissions.fromString("rwx------"));
    return home;
  }

  private Result run(Path launcher, String... arguments) throws Exception {
    Process process = start("command", launcher, arguments);
    assertThat(process.waitFor(1, TimeUnit.MINUTES)).as("exits").isTrue();
    return new Result(
        process.exitValue(),
        Files.readString(directory.resolve("command.out")),
        Files.readString(directory.resolve("command.err")));
  }

  private Process start(String name, Path launcher, String... arguments) throws IOException {
    List<String> command = new ArrayList<>(List.of(launcher.toString()));
    command.addAll(List.of(arguments));
    ProcessBuilder builder =
        new ProcessBuilder(command)
            .directory(directory.toFile())
            .redirectOutput(directory.resolve(name + ".out").toFile())
            .redirectError(directory.resolve(name + ".err").toFile());
    if (Files.exists(directory.resolve("input"))) {
      builder.redirectInput(directory.resolve("input").toFile());
    }
    builder.environment().clear();
    builder.environment().putAll(environment);
    Process process = builder.start();
    started.add(process);
    return process;
  }
}
