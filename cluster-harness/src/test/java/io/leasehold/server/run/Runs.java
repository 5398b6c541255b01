package io.leasehold.server.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.harness.process.NodePlan;
import io.leasehold.harness.process.Program;
import io.leasehold.server.cli.LeaseholdCommand;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;

/** Starts {@code run} commands under one new lease name, and kills their processes on close. */
final class Runs implements AutoCloseable {

  static final Duration WAIT_LIMIT = Duration.ofMinutes(1);

  static final Path CURRENT_JDK = Path.of(System.getProperty("java.home"));

  /** A command prefix that resets inherited ignored signals and creates a process group. */
  static final List<String> NEW_GROUP = List.of("env", "--default-signal", "setsid");

  /**
   * A script that exits 0 on SIGTERM, after starting a daemon and a child that ignore that signal.
   * The daemon is orphaned immediately, and overwrites its environment by setting its process
   * title.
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

  private final int port;
  private final Path directory;
  private final String lease = UUID.randomUUID().toString();
  private final StringWriter err = new StringWriter();
  private final List<ProcessHandle> started = new ArrayList<>();

  Runs(int port, Path directory) {
    this.port = port;
    this.directory = directory;
  }

  static ConditionFactory await() {
    return Awaitility.await().atMost(WAIT_LIMIT).pollInterval(Duration.ofMillis(10));
  }

  /** A negative target is a process group. */
  static void send(long target, String... signals) throws Exception {
    Program.of("sh", "-ec", "for s; do kill -s $s -- $0; done", target, List.of(signals)).output();
  }

  String lease() {
    return lease;
  }

  /** Returns what the runs in this JVM have reported. */
  String err() {
    return err.toString();
  }

  /** Returns the options followed by a command that is hard to stop. */
  String[] stubborn(String options) {
    List<String> arguments = new ArrayList<>(List.of(options.split(" ", -1)));
    arguments.addAll(List.of("--", "sh", "-c", STUBBORN, directory.toString()));
    return arguments.toArray(String[]::new);
  }

  /** Returns the daemon, the child and the shell of the {@link #stubborn} command. */
  List<ProcessHandle> awaitTree() throws IOException {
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

  /** Executes {@code run} in this JVM, and returns its exit code. */
  CompletableFuture<Integer> run(String... rest) {
    String[] all = arguments(rest).toArray(String[]::new);
    return CompletableFuture.supplyAsync(
        () -> LeaseholdCommand.commandLine().setErr(new PrintWriter(err)).execute(all),
        task -> new Thread(task).start());
  }

  /** Executes {@code run} in its own JVM, which writes to the files "out" and "err". */
  Process spawn(String... rest) throws IOException {
    return spawn(NEW_GROUP, CURRENT_JDK, rest);
  }

  /** Starts {@code run} with {@code java -jar}, as users do, so that the jar's manifest applies. */
  Process spawn(List<String> launcher, Path jdk, String... rest) throws IOException {
    Path jar = Path.of(Program.CLASS_PATH);
    List<String> archive = jdk.equals(CURRENT_JDK) ? Program.archiveOptions(jar) : List.of();
    Process process =
        Program.of(launcher, jdk.resolve("bin/java"), NodePlan.SMALL_JVM, archive, "-jar", jar)
            // Keep retrying, because a cold JVM's first request can time out.
            .arguments(arguments("--wait=1m"), List.of(rest))
            // The JVM would print a notice about these variables on stderr.
            .withoutVariables(".*JAVA.*_OPTIONS")
            .in(directory)
            .builder()
            .redirectOutput(directory.resolve("out").toFile())
            .redirectError(directory.resolve("err").toFile())
            .start();
    started.add(process.toHandle());
    return process;
  }

  private List<String> arguments(String... rest) {
    List<String> all =
        new ArrayList<>(List.of("run", "--connect", "127.0.0.1:" + port, "--lease", lease));
    all.addAll(List.of(rest));
    return all;
  }

  @Override
  public void close() {
    started.forEach(ProcessHandle::destroyForcibly);
  }
}
