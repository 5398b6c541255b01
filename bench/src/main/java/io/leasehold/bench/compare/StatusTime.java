package io.leasehold.bench.compare;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.leasehold.bench.process.Jvm;
import io.leasehold.bench.process.SystemGuard;
import io.leasehold.harness.process.FreePorts;
import io.leasehold.harness.process.Patience;
import io.leasehold.harness.process.WorkFolder;
import io.leasehold.server.HostPort;
import io.leasehold.server.client.NodeClient;
import io.leasehold.server.node.NodeLog;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/**
 * Times the launcher's {@code status --connect} against an older jar's {@code status --http}, from
 * process start to exit, on three members. The two alternate, and ratios are taken per round.
 */
@Command(name = "StatusTime", mixinStandardHelpOptions = true)
public final class StatusTime implements Callable<Integer> {

  private static final int MEMBERS = 3;
  private static final int WARM_UP_ROUNDS = 3;

  @Parameters(paramLabel = "JAR", description = "The baseline's cluster-harness.jar.")
  private Path baseline = Path.of("");

  @Option(names = "--rounds", description = "Default: ${DEFAULT-VALUE}.")
  private int rounds = 21;

  @Option(names = "--launcher", description = "Default: ${DEFAULT-VALUE}.")
  private Path launcher = Path.of("cluster-harness/server/target/leasehold");

  @Option(names = "--secrets", description = "Default: ${DEFAULT-VALUE}.")
  private Path secrets = Path.of("docs/deploy/secrets.sh");

  private StatusTime() {}

  /** Prints one table row for plaintext and one for TLS. */
  public static void main(String[] args) {
    NodeLog.errorsOnly();
    System.exit(SystemGuard.posix(new CommandLine(new StatusTime())).execute(args));
  }

  @Override
  public Integer call() throws IOException, InterruptedException {
    System.out.println("| Client port | `--connect`, ms | Baseline, ms | Ratio |");
    System.out.println("| --- | --- | --- | --- |");
    measure(false);
    measure(true);
    return 0;
  }

  private void measure(boolean tls) throws IOException, InterruptedException {
    try (WorkFolder work = WorkFolder.create("status")) {
      Path directory = work.path();
      if (tls) {
        time(directory, List.of("sh", absolute(secrets), "leasehold", "n0", "n1", "n2"));
      }
      List<Integer> ports = FreePorts.find(3 * MEMBERS);
      List<Process> members = new ArrayList<>();
      try {
        for (int i = 0; i < MEMBERS; i++) {
          members.add(startMember(directory, i, ports, tls));
        }
        for (int i = 0; i < MEMBERS; i++) {
          NodeClient client = NodeClient.of(http(ports, i));
          Patience.until(
              "a ready member",
              Duration.ofMinutes(2),
              () -> Optional.of(client).filter(NodeClient::isHealthy));
        }
        compare(directory, ports, tls);
      } finally {
        members.forEach(member -> member.destroyForcibly().onExit().join());
      }
    }
  }

  private void compare(Path directory, List<Integer> ports, boolean tls)
      throws IOException, InterruptedException {
    List<String> connect = new ArrayList<>(List.of(absolute(launcher), "status"));
    connect.add("--connect=" + client(ports, 0));
    connect.addAll(tls ? tlsFlags("leasehold-admin", "admin") : List.of());
    List<String> old =
        List.of(Jvm.EXECUTABLE, "-jar", absolute(baseline), "status", "--http=" + http(ports, 0));

    for (int round = 0; round < WARM_UP_ROUNDS; round++) {
      time(directory, connect);
      time(directory, old);
    }
    double[] connectMillis = new double[rounds];
    double[] oldMillis = new double[rounds];
    for (int round = 0; round < rounds; round++) {
      if (round % 2 == 0) {
        connectMillis[round] = time(directory, connect);
        oldMillis[round] = time(directory, old);
      } else {
        oldMillis[round] = time(directory, old);
        connectMillis[round] = time(directory, connect);
      }
    }
    double[] ratios =
        IntStream.range(0, rounds).mapToDouble(i -> connectMillis[i] / oldMillis[i]).toArray();
    System.out.printf(
        "| %s | %s | %s | %s |%n",
        tls ? "TLS" : "Plaintext",
        format(connectMillis, 0),
        format(oldMillis, 0),
        format(ratios, 2));
  }

  private Process startMember(Path directory, int index, List<Integer> ports, boolean tls)
      throws IOException {
    String members =
        IntStream.range(0, MEMBERS)
            .mapToObj(i -> "n" + i + "=" + new HostPort(HostPort.LOOPBACK, ports.get(i)))
            .collect(Collectors.joining(","));
    List<String> command =
        new ArrayList<>(
            List.of(
                absolute(launcher),
                "node",
                "--end-with-stdin",
                "--id=n" + index,
                "--dir=n" + index,
                "--members=" + members,
                "--http=" + http(ports, index),
                "--client-port=" + client(ports, index).port(),
                "--client-admins=*"));
    command.addAll(tls ? tlsFlags("leasehold-members", "n" + index) : List.of());
    // With TLS, the baseline's status request would otherwise need a token.
    command.addAll(tls ? List.of("--http-protect-reads=false") : List.of());
    return builder(directory, command)
        .redirectOutput(ProcessBuilder.Redirect.DISCARD)
        .redirectError(ProcessBuilder.Redirect.INHERIT)
        .start();
  }

  /** Runs a command, which must succeed, and returns the elapsed milliseconds. */
  private static double time(Path directory, List<String> command)
      throws IOException, InterruptedException {
    long start = System.nanoTime();
    Process process = builder(directory, command).redirectErrorStream(true).start();
    String output = new String(process.getInputStream().readAllBytes(), UTF_8);
    if (process.waitFor() != 0) {
      throw new IllegalStateException(command + " failed: " + output.strip());
    }
    return (System.nanoTime() - start) / 1e6;
  }

  private static ProcessBuilder builder(Path directory, List<String> command) {
    ProcessBuilder builder = new ProcessBuilder(command).directory(directory.toFile());
    builder.environment().put("JAVA_HOME", System.getProperty("java.home"));
    return builder;
  }

  private static List<String> tlsFlags(String directory, String name) {
    return List.of(
        "--tls-key=" + directory + "/" + name + ".key",
        "--tls-certificate=" + directory + "/" + name + ".crt",
        "--tls-trusted=ca.crt");
  }

  private static HostPort client(List<Integer> ports, int member) {
    return new HostPort(HostPort.LOOPBACK, ports.get(MEMBERS + member));
  }

  private static HostPort http(List<Integer> ports, int member) {
    return new HostPort(HostPort.LOOPBACK, ports.get(2 * MEMBERS + member));
  }

  private static String absolute(Path path) {
    return path.toAbsolutePath().toString();
  }

  private static String format(double[] values, int decimals) {
    Estimate estimate = Estimate.of(values);
    String pattern = "# (# to #)".replace("#", "%." + decimals + "f");
    return String.format(Locale.ROOT, pattern, estimate.median(), estimate.low(), estimate.high());
  }
}
