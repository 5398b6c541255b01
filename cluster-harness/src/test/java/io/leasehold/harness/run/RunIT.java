package io.leasehold.harness.run;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.leasehold.LeaseSettings;
import io.leasehold.LeaseStatus;
import io.leasehold.harness.Main;
import io.leasehold.harness.cli.LeaseholdCommand;
import io.leasehold.harness.process.FreePorts;
import io.leasehold.harness.process.NodePlan;
import io.leasehold.harness.process.Program;
import io.leasehold.raft.RaftLeases;
import io.leasehold.raft.RaftLeasesConfig;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Runs real commands against a real member. Tests of streams and signals use a separate JVM. */
@EnabledOnOs(OS.LINUX)
final class RunIT {

  private static final Duration PATIENCE = Duration.ofMinutes(1);

  /** Exits 0 on SIGTERM, which its daemon and its child without an environment ignore. */
  private static final String STUBBORN =
      """
      cd "$0"; exec < /dev/null > /dev/null 2>&1
      trap '' TERM
      (setsid sleep 120 & echo $! >> pids)
      $1 sleep 120 & echo $! >> pids
      trap ': > terminated; exit 0' TERM
      echo $$ >> pids
      mv pids started
      wait
      """;

  private static RaftLeases member;
  private static int port;

  @TempDir Path directory;
  private final String lease = UUID.randomUUID().toString();
  private final StringWriter err = new StringWriter();
  private final List<ProcessHandle> started = new ArrayList<>();

  @BeforeAll
  static void startMember(@TempDir Path data) {
    port = FreePorts.find(1).get(0);
    member = member(data, port);
  }

  @AfterAll
  static void stopMember() {
    member.close();
  }

  @AfterEach
  void killProcesses() {
    started.forEach(ProcessHandle::destroyForcibly);
  }

  @Test
  void commandGetsItsArgumentsStreamsAndToken() throws Exception {
    String file = "@" + Files.writeString(directory.resolve("file"), "expanded");
    List<String> verbatim = List.of(file, "--", "--help", "", "a  b", "\"q\"", "${env:HOME};*");
    List<String> arguments =
        new ArrayList<>(List.of("--owner=me", "--value=host:80", "--", "sh", "-c"));
    arguments.addAll(
        List.of("cat; printf '%s\\n' \"$@\"; echo $LEASEHOLD_FENCING_TOKEN >&2; exit 7", "sh"));
    arguments.addAll(verbatim);
    Process run = spawn(arguments.toArray(String[]::new));
    LeaseStatus held =
        await().atMost(PATIENCE).until(this::status, Optional::isPresent).orElseThrow();

    run.outputWriter().append("input\n").close();

    assertThat(run.waitFor()).isEqualTo(7);
    assertThat(directory.resolve("out")).hasContent("input\n" + String.join("\n", verbatim));
    assertThat(directory.resolve("err")).hasContent(Long.toString(held.fencingToken()));
    assertThat(held.owner()).isEqualTo("me");
    assertThat(held.value()).isEqualTo("host:80");
    assertThat(status()).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({"missing,127", "text,126", ".,126"})
  void commandThatCannotStartReleasesTheLease(String file, int code) throws Exception {
    Files.writeString(directory.resolve("text"), "not executable");

    assertThat(run(port, directory.resolve(file).toString(), "--help").join()).isEqualTo(code);

    assertThat(err.toString()).startsWith("leasehold run: cannot start").hasLineCount(1);
    assertThat(status()).isEmpty();
  }

  @Test
  void revocationStopsEveryProcessBeforeTheHandOver() throws Exception {
    CompletableFuture<Integer> run = run(port, stubborn("--ttl=5s", "env -i"));
    List<ProcessHandle> tree = awaitTree();
    Path second = directory.resolve("second");
    assertThat(run(port, "--wait=100ms", "--", "touch", second.toString()).join()).isEqualTo(75);
    assertThat(second).doesNotExist();
    var survivors = survivorsAtHandOver(tree);

    member
        .inspector()
        .revoke(lease, status().orElseThrow().fencingToken(), "maintenance")
        .toCompletableFuture()
        .join();

    assertThat(survivors.join()).isEmpty();
    assertThat(run.join()).isEqualTo(76);
    assertThat(directory.resolve("terminated")).exists();
    assertThat(err.toString()).contains("held by another owner", "was lost", "maintenance");
  }

  @Test
  void unreachableClusterStopsTheCommand() throws Exception {
    int otherPort = FreePorts.find(1).get(0);
    CompletableFuture<Integer> run;
    List<ProcessHandle> tree;
    try (RaftLeases other = member(directory.resolve("data"), otherPort)) {
      run = run(otherPort, stubborn("--ttl=2s", "env -i"));
      tree = awaitTree();
      assertThat(other.inspector().find(lease).toCompletableFuture().join()).isPresent();
    }

    assertThat(run.get(1, TimeUnit.MINUTES)).isEqualTo(76);
    assertThat(tree).noneMatch(ProcessTree::isRunning);
  }

  @Test
  void waitOutlastsAnUnreachableCluster() throws Exception {
    int otherPort = FreePorts.find(1).get(0);
    CompletableFuture<Integer> run = run(otherPort, "--wait=5m", "--", "sh", "-c", "exit 7");
    await().atMost(PATIENCE).until(() -> err.toString().contains("retrying"));

    try (RaftLeases other = member(directory.resolve("data"), otherPort)) {
      assertThat(run.get(1, TimeUnit.MINUTES)).isEqualTo(7);
      assertThat(other.inspector().find(lease).toCompletableFuture().join()).isEmpty();
    }
  }

  @Test
  void leftoverProcessesAreStoppedBeforeTheRelease() throws Exception {
    CompletableFuture<Integer> run = run(port, stubborn("--kill-after=200ms", "env"));
    List<ProcessHandle> tree = awaitTree();
    var survivors = survivorsAtHandOver(tree);

    tree.get(2).destroy();

    assertThat(survivors.join()).isEmpty();
    assertThat(run.join()).isZero();
  }

  @Test
  void sigtermStopsEveryProcessAndThenReleases() throws Exception {
    Process run = spawn(stubborn("--kill-after=200ms --ttl=1h", "env -i"));
    var survivors = survivorsAtHandOver(awaitTree());

    run.destroy();

    assertThat(survivors.join()).isEmpty();
    assertThat(run.waitFor()).isEqualTo(143);
    assertThat(directory.resolve("terminated")).exists();
  }

  @Test
  void sigkillStopsEveryProcessAndLeavesTheLeaseToExpire() throws Exception {
    Process run = spawn(stubborn("--ttl=1h", "env"));
    List<ProcessHandle> tree = awaitTree();

    run.destroyForcibly();

    await().atMost(PATIENCE).until(() -> tree.stream().noneMatch(ProcessTree::isRunning));
    assertThat(status()).isPresent();
  }

  @ParameterizedTest
  @CsvSource({
    "--ttl=1ms,ttl",
    "--connect=a:b,a:b",
    "--value=\uFFFD,LC_ALL",
    "--tls-key=k,--tls-trusted",
    "--wiat=1s,--wiat"
  })
  void badOptionIsAUsageError(String option, String named) {
    assertThat(run(port, option, "--", "true").join()).isEqualTo(2);
    assertThat(err.toString()).contains(named).hasLineCount(1);
  }

  private String[] stubborn(String options, String childLauncher) {
    List<String> arguments = new ArrayList<>(List.of(options.split(" ", -1)));
    arguments.addAll(List.of("--", "sh", "-c", STUBBORN, directory.toString(), childLauncher));
    return arguments.toArray(String[]::new);
  }

  private List<ProcessHandle> awaitTree() throws IOException {
    Path pids = directory.resolve("started");
    await().atMost(PATIENCE).until(() -> Files.exists(pids));
    List<ProcessHandle> tree =
        Files.readAllLines(pids).stream()
            .flatMap(pid -> ProcessHandle.of(Long.parseLong(pid)).stream())
            .toList();
    started.addAll(tree);
    assertThat(tree).hasSize(3).allMatch(ProcessTree::isRunning);
    return tree;
  }

  private CompletableFuture<List<ProcessHandle>> survivorsAtHandOver(List<ProcessHandle> tree) {
    var granted = member.lease(LeaseSettings.of(lease, "next", PATIENCE)).acquire(PATIENCE);
    await().atMost(PATIENCE).until(() -> status().orElseThrow().waiters() == 1);
    return granted
        .toCompletableFuture()
        .thenApply(
            acquired -> {
              assertThat(acquired).isTrue();
              return tree.stream().filter(ProcessTree::isRunning).toList();
            });
  }

  private Optional<LeaseStatus> status() {
    return member.inspector().find(lease).toCompletableFuture().join();
  }

  private List<String> arguments(int clientPort, String... rest) {
    List<String> all =
        new ArrayList<>(List.of("run", "--connect", "127.0.0.1:" + clientPort, "--lease", lease));
    all.addAll(List.of(rest));
    return all;
  }

  private CompletableFuture<Integer> run(int clientPort, String... rest) {
    String[] all = arguments(clientPort, rest).toArray(String[]::new);
    return CompletableFuture.supplyAsync(
        () -> LeaseholdCommand.commandLine().setErr(new PrintWriter(err)).execute(all),
        task -> new Thread(task).start());
  }

  private Process spawn(String... rest) throws IOException {
    List<String> command = new ArrayList<>(Program.command(NodePlan.SMALL_JVM, Main.class));
    command.addAll(arguments(port, "--wait=1m")); // a cold JVM can miss the request timeout
    command.addAll(List.of(rest));
    ProcessBuilder builder =
        new ProcessBuilder(command)
            .redirectOutput(directory.resolve("out").toFile())
            .redirectError(directory.resolve("err").toFile());
    // The JVM announces these on stderr.
    builder.environment().keySet().removeIf(name -> name.matches(".*JAVA.*_OPTIONS"));
    Process process = builder.start();
    started.add(process.toHandle());
    return process;
  }

  private static RaftLeases member(Path data, int clientPort) {
    RaftLeases node =
        RaftLeases.start(
            RaftLeasesConfig.fromProperties(
                Map.of(
                    "leasehold.cluster",
                    "leasehold",
                    "leasehold.id",
                    "n1",
                    "leasehold.members",
                    "n1=127.0.0.1:" + FreePorts.find(1).get(0),
                    "leasehold.dir",
                    data.toString(),
                    "leasehold.client-port",
                    Integer.toString(clientPort))));
    await().atMost(PATIENCE).until(() -> node.health().toCompletableFuture().join().serves());
    return node;
  }
}
