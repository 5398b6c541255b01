package io.leasehold.harness.run;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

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
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer.OrderAnnotation;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Runs real commands against a real member. Tests of streams and signals use a separate JVM. */
@EnabledOnOs(OS.LINUX)
@TestMethodOrder(OrderAnnotation.class)
final class RunIT {

  private static final Duration PATIENCE = Duration.ofMinutes(1);

  private static final Path CURRENT_JDK = Path.of(System.getProperty("java.home"));

  /** Undoes ignored signals that the build may have inherited, and creates a process group. */
  private static final List<String> NEW_GROUP = List.of("env", "--default-signal", "setsid");

  /**
   * Exits 0 on SIGTERM, which its daemon and its child ignore. The daemon is orphaned immediately,
   * and its title overwrites its environment.
   */
  private static final String STUBBORN =
      """
      cd "$0"; exec < /dev/null > /dev/null 2>&1
      trap '' TERM
      (setsid perl -e '$0 = "x" x 1e6; print "$$\\n"; close STDOUT; sleep 120' &) | cat > pids
      env -i sleep 120 & echo $! >> pids
      trap ': > terminated; exit 0' TERM
      echo $$ >> pids
      mv pids started
      wait
      """;

  /** Prints the name of each signal until the end of its input. SIGTSTP also suspends it. */
  private static final String SIGNAL_PRINTER =
      """
      $| = 1;
      $SIG{$_} = sub { print "$_[0]\\n"; kill STOP => $$ if $_[0] eq "TSTP" } for @ARGV;
      print "ready\\n";
      1 until select($input = "\\1", undef, undef, 0.01) > 0;
      """;

  private static RaftLeases member;
  private static int port;

  /** Starts before all tests, so that they run while its connection attempts time out. */
  private static EarlyRun early;

  private record EarlyRun(
      int port, Path directory, StringWriter err, CompletableFuture<Integer> exitCode) {}

  @TempDir Path directory;
  private final String lease = UUID.randomUUID().toString();
  private final StringWriter err = new StringWriter();
  private final List<ProcessHandle> started = new ArrayList<>();

  @BeforeAll
  static void startMember(@TempDir Path data) {
    port = FreePorts.find(1).get(0);
    member = member(data, port);
  }

  @BeforeAll
  static void startEarlyRun(@TempDir Path directory) {
    int latePort = FreePorts.find(1).get(0);
    StringWriter err = new StringWriter();
    List<String> arguments = arguments(latePort, "early", "--wait=5m", "--ttl=2s", "--");
    arguments.addAll(List.of("sh", "-c", STUBBORN, directory.toString()));
    early = new EarlyRun(latePort, directory, err, execute(arguments, err));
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
  void commandGetsItsArgumentsDescriptorsAndTokenAndRunIsSilent() throws Exception {
    String file = "@" + Files.writeString(directory.resolve("file"), "expanded");
    List<String> verbatim = List.of(file, "--", "--help", "", "a  b", "\"q\"", "${env:HOME};*");
    List<String> arguments =
        new ArrayList<>(List.of("--owner=me", "--value=host:80", "--", "sh", "-c"));
    String script =
        """
        cat; cat /dev/fd/63; printf '%s\\n' "$@" >&3; echo appended >&4
        echo $LEASEHOLD_FENCING_TOKEN >&2; exit 7
        """;
    arguments.addAll(List.of(script, "sh"));
    arguments.addAll(verbatim);
    List<String> redirecting =
        List.of("bash", "-c", "exec \"$@\" 3>&1 4>>log 63< <(echo piped)", "bash");
    Process run = spawn(redirecting, newestJdk(), arguments.toArray(String[]::new));
    LeaseStatus held = await().until(this::status, Optional::isPresent).orElseThrow();

    run.outputWriter().append("input\n").close();

    assertThat(run.waitFor()).isEqualTo(7);
    assertThat(directory.resolve("out")).hasContent("input\npiped\n" + String.join("\n", verbatim));
    assertThat(directory.resolve("log")).hasContent("appended");
    assertThat(directory.resolve("err")).hasContent(Long.toString(held.fencingToken()));
    assertThat(held.owner()).isEqualTo("me");
    assertThat(held.value()).isEqualTo("host:80");
    assertThat(status()).isEmpty();
  }

  @Test
  void inheritingADescriptorKeepsTheShellVariables() throws Exception {
    String script = "exec env SHELLOPTS=errexit IFS=: 'PS1=$(id) ' \"$@\" 3>&1";

    Process run = spawn(List.of("sh", "-c", script, "sh"), CURRENT_JDK, "env");

    assertThat(run.waitFor()).isZero();
    assertThat(Files.readAllLines(directory.resolve("out")))
        .filteredOn(line -> line.matches("(SHELLOPTS|IFS|PS1)=.*"))
        .containsExactlyInAnyOrder("SHELLOPTS=errexit", "IFS=:", "PS1=$(id) ");
  }

  @ParameterizedTest
  @CsvSource({"missing,127", "text,126", ".,126"})
  void commandThatCannotStartReleasesTheLease(String file, int code) throws Exception {
    Files.writeString(directory.resolve("text"), "not executable");

    assertThat(run(directory.resolve(file).toString(), "--help").join()).isEqualTo(code);

    assertThat(err.toString()).startsWith("leasehold run: cannot start").hasLineCount(1);
    assertThat(status()).isEmpty();
  }

  @Test
  void revocationStopsEveryProcessBeforeTheHandOver() throws Exception {
    CompletableFuture<Integer> run = run(stubborn("--ttl=5s"));
    List<ProcessHandle> tree = awaitTree(directory);
    Path second = directory.resolve("second");
    assertThat(run("--wait=100ms", "--", "touch", second.toString()).join()).isEqualTo(75);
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
  @Order(Integer.MAX_VALUE)
  void waitOutlastsAnUnreachableClusterButTheCommandDoesNot() throws Exception {
    await().until(() -> early.err().toString().contains("retrying"));
    List<ProcessHandle> tree;
    try (RaftLeases late = member(directory, early.port())) {
      tree = awaitTree(early.directory());
      assertThat(late.inspector().find("early").toCompletableFuture().join()).isPresent();
    }

    assertThat(early.exitCode().get(1, TimeUnit.MINUTES)).isEqualTo(76);
    assertThat(tree).noneMatch(ProcFs::isRunning);
  }

  @Test
  void leftoverProcessesAreStoppedBeforeTheRelease() throws Exception {
    CompletableFuture<Integer> run = run(stubborn("--kill-after=200ms"));
    List<ProcessHandle> tree = awaitTree(directory);
    var survivors = survivorsAtHandOver(tree);

    tree.get(2).destroy();

    assertThat(survivors.join()).isEmpty();
    assertThat(run.join()).isZero();
  }

  @Test
  void sigtermStopsEveryProcessAndThenReleases() throws Exception {
    Process run = spawn(stubborn("--kill-after=200ms --ttl=1h"));
    var survivors = survivorsAtHandOver(awaitTree(directory));

    run.destroy();

    assertThat(survivors.join()).isEmpty();
    assertThat(run.waitFor()).isEqualTo(143);
    assertThat(directory.resolve("terminated")).exists();
  }

  @Test
  void sigkillToTheGroupStopsEveryProcessAndLeavesTheLeaseToExpire() throws Exception {
    Process run = spawn(stubborn("--ttl=1h"));
    List<ProcessHandle> tree = awaitTree(directory);

    send(-run.pid(), "KILL");

    await().until(() -> tree.stream().noneMatch(ProcFs::isRunning));
    assertThat(status()).isPresent();
  }

  @Test
  void watchdogIgnoresExportedShellOptionsWhereShIsBash() throws Exception {
    String script = "mount --bind /bin/bash /bin/sh && exec env SHELLOPTS=errexit \"$@\"";
    List<String> launcher = List.of("unshare", "-Urm", "sh", "-c", script, "sh");
    Process probe = new ProcessBuilder(Tools.concat(launcher, List.of("true"))).start();
    assumeTrue(probe.waitFor() == 0, "user namespaces are not available");
    Process run = spawn(launcher, CURRENT_JDK, stubborn("--ttl=1h"));
    List<ProcessHandle> tree = awaitTree(directory);

    run.destroyForcibly();

    await().until(() -> tree.stream().noneMatch(ProcFs::isRunning));
  }

  @Test
  void pausedRunHasItsProcessesKilledBeforeTheHandOver() throws Exception {
    Process run = spawn(stubborn("--ttl=3s"));
    List<ProcessHandle> tree = awaitTree(directory);

    send(run.pid(), "STOP");

    assertThat(survivorsAtHandOver(tree).join()).isEmpty();
    send(run.pid(), "CONT");
    assertThat(run.waitFor()).isEqualTo(76);
  }

  @Test
  void everySignalReachesTheCommandOnceAndCtrlCLetsItCleanUp() throws Exception {
    String[] signals =
        "QUIT USR1 USR2 ALRM ABRT SYS XCPU VTALRM PROF IO PWR URG WINCH TTIN TTOU RTMIN RTMAX"
            .split(" ", -1);
    List<String> arguments =
        new ArrayList<>(List.of("--ttl=1h", "--kill-after=1h", "perl", "-e", SIGNAL_PRINTER));
    arguments.addAll(List.of("INT", "TERM", "TSTP", "CONT"));
    arguments.addAll(List.of(signals));
    Process run = spawn(arguments.toArray(String[]::new));
    List<String> expected = new ArrayList<>();
    awaitOutput(expected, "ready");
    send(run.pid(), "USR1"); // once this is relayed, run has all its handlers
    awaitOutput(expected, "USR1");

    for (long target : new long[] {run.pid(), -run.pid()}) {
      send(target, signals);
      awaitOutput(expected, signals);

      send(target, "TSTP");
      awaitOutput(expected, "TSTP");
      await().until(() -> ProcFs.isStopped(run.toHandle()));
      send(target, "CONT");
      awaitOutput(expected, "CONT");
    }
    send(-run.pid(), "INT");
    awaitOutput(expected, "INT");
    send(run.pid(), "PROF"); // would follow a duplicate or a SIGTERM
    awaitOutput(expected, "PROF");
    assertThat(status()).isPresent();
    run.getOutputStream().close();

    assertThat(run.waitFor()).isEqualTo(130);
    awaitOutput(expected);
    assertThat(directory.resolve("err")).isEmptyFile();
    assertThat(status()).isEmpty();
  }

  @Test
  void childThatOutlivesItsSignalledShellIsStillShuttingDown() throws Exception {
    String script =
        """
        perl -e '$| = 1; $SIG{HUP} = sub {}; print "ready\\n"; sleep 1 while 1'
        echo unreachable
        """;
    ProcessBuilder shell =
        new ProcessBuilder("sh", "-c", script).redirectOutput(directory.resolve("out").toFile());
    try (ProcessTree tree = ProcessTree.start(shell, NEW_GROUP, PATIENCE, err::write)) {
      awaitOutput(new ArrayList<>(), "ready");

      tree.deliver(new Signal("HUP", 1), false);

      await()
          .until(
              () -> {
                tree.poll(PATIENCE);
                return tree.hasExited();
              });
      assertThat(tree.isShuttingDown()).isTrue();
    }
  }

  /** A slow scan lets the watchdog's deadline pass. Counts reads, because time is unreliable. */
  @Test
  void trackingDoesNotScanAllProcessesForEachOrphan() throws Exception {
    String script = "for i in $(seq 200); do sleep 120 & done";
    ProcessBuilder shell = new ProcessBuilder("sh", "-c", script);
    try (ProcessTree tree = ProcessTree.start(shell, List.of(), PATIENCE, err::write)) {
      await()
          .until(
              () -> {
                tree.poll(PATIENCE);
                return tree.hasExited();
              });
      assertThat(tree.isGone()).isFalse();
      long processes = ProcessHandle.allProcesses().count();
      long before = readsOfThisThread();

      tree.track();

      assertThat(readsOfThisThread() - before).isLessThan(50 * processes);
    }
  }

  @Test
  void processOneReapsOrphans() throws Exception {
    List<String> container = List.of("unshare", "-Urp", "--kill-child", "--mount-proc");
    Process probe = new ProcessBuilder(Tools.concat(container, List.of("true"))).start();
    assumeTrue(probe.waitFor() == 0, "user namespaces are not available");
    String script =
        """
        for pid in $(for i in $(seq 200); do (true & echo $!); done); do
          while [ -e /proc/$pid ]; do :; done
        done
        exit $PPID
        """;

    Process run = spawn(container, CURRENT_JDK, "--ttl=1h", "sh", "-c", script);

    assertThat(run.onExit()).succeedsWithin(PATIENCE);
    assertThat(run.exitValue()).isEqualTo(1);
    assertThat(directory.resolve("err")).isEmptyFile();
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
    assertThat(run(option, "--", "true").join()).isEqualTo(2);
    assertThat(err.toString()).contains(named).hasLineCount(1);
  }

  private static ConditionFactory await() {
    return Awaitility.await().atMost(PATIENCE).pollInterval(Duration.ofMillis(10));
  }

  private static long readsOfThisThread() {
    String reads = ProcFs.field(ProcFs.read(Path.of("/proc/thread-self/io")), "syscr");
    assumeTrue(!reads.isEmpty(), "I/O accounting is not available");
    return Long.parseLong(reads);
  }

  private String[] stubborn(String options) {
    List<String> arguments = new ArrayList<>(List.of(options.split(" ", -1)));
    arguments.addAll(List.of("--", "sh", "-c", STUBBORN, directory.toString()));
    return arguments.toArray(String[]::new);
  }

  private List<ProcessHandle> awaitTree(Path directory) throws IOException {
    Path pids = directory.resolve("started");
    await().until(() -> Files.exists(pids));
    List<ProcessHandle> tree =
        Files.readAllLines(pids).stream()
            .flatMap(pid -> ProcessHandle.of(Long.parseLong(pid)).stream())
            .toList();
    started.addAll(tree);
    assertThat(tree).hasSize(3).allMatch(ProcFs::isRunning);
    return tree;
  }

  private CompletableFuture<List<ProcessHandle>> survivorsAtHandOver(List<ProcessHandle> tree) {
    var granted = member.lease(LeaseSettings.of(lease, "next", PATIENCE)).acquire(PATIENCE);
    await()
        .until(
            () -> status().filter(s -> s.waiters() == 1 || s.owner().equals("next")).isPresent());
    return granted
        .toCompletableFuture()
        .thenApply(
            acquired -> {
              assertThat(acquired).isTrue();
              return tree.stream().filter(ProcFs::isRunning).toList();
            });
  }

  /** Adds the lines to those expected so far, and waits until stdout has exactly those. */
  private void awaitOutput(List<String> expected, String... lines) {
    expected.addAll(List.of(lines));
    await()
        .untilAsserted(
            () ->
                assertThat(Files.readAllLines(directory.resolve("out")))
                    .containsExactlyInAnyOrderElementsOf(expected));
  }

  /** A negative target is a process group. */
  private static void send(long target, String... signals) throws Exception {
    List<String> kill = List.of("sh", "-ec", "for s; do kill -s $s -- $0; done", "" + target);
    assertThat(new ProcessBuilder(Tools.concat(kill, List.of(signals))).start().waitFor()).isZero();
  }

  /** Later JDKs print more warnings. */
  private static Path newestJdk() {
    return Stream.concat(Stream.of(CURRENT_JDK), ProcFs.list("/usr/lib/jvm").stream())
        .max(Comparator.comparingInt(RunIT::featureVersion))
        .orElseThrow();
  }

  private static int featureVersion(Path jdk) {
    Matcher version =
        Pattern.compile("JAVA_VERSION=\"(\\d+)").matcher(ProcFs.read(jdk.resolve("release")));
    return version.find() ? Integer.parseInt(version.group(1)) : 0;
  }

  private Optional<LeaseStatus> status() {
    return member.inspector().find(lease).toCompletableFuture().join();
  }

  private static List<String> arguments(int clientPort, String lease, String... rest) {
    List<String> all =
        new ArrayList<>(List.of("run", "--connect", "127.0.0.1:" + clientPort, "--lease", lease));
    all.addAll(List.of(rest));
    return all;
  }

  private CompletableFuture<Integer> run(String... rest) {
    return execute(arguments(port, lease, rest), err);
  }

  private static CompletableFuture<Integer> execute(List<String> arguments, StringWriter err) {
    String[] all = arguments.toArray(String[]::new);
    return CompletableFuture.supplyAsync(
        () -> LeaseholdCommand.commandLine().setErr(new PrintWriter(err)).execute(all),
        task -> new Thread(task).start());
  }

  private Process spawn(String... rest) throws IOException {
    return spawn(NEW_GROUP, CURRENT_JDK, rest);
  }

  /** Uses {@code java -jar}, as users do, because the manifest matters. */
  private Process spawn(List<String> launcher, Path jdk, String... rest) throws IOException {
    List<String> command = new ArrayList<>(launcher);
    command.add(jdk.resolve("bin/java").toString());
    command.addAll(NodePlan.SMALL_JVM);
    if (jdk.equals(CURRENT_JDK)) {
      Program.command(List.of(), Main.class).stream()
          .filter(option -> option.startsWith("-X")) // the class data archive
          .forEach(command::add);
    }
    command.addAll(List.of("-jar", System.getProperty("leasehold.class.path")));
    command.addAll(arguments(port, lease, "--wait=1m")); // a cold JVM can miss the request timeout
    command.addAll(List.of(rest));
    ProcessBuilder builder =
        new ProcessBuilder(command)
            .directory(directory.toFile())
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
    await().until(() -> node.health().toCompletableFuture().join().serves());
    return node;
  }
}
