package io.leasehold.bench.clients;

import io.leasehold.bench.cluster.ChildJvm;
import io.leasehold.bench.cluster.ClusterPlan;
import io.leasehold.harness.process.FreePorts;
import io.leasehold.harness.process.Patience;
import io.leasehold.store.Member;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Controls a {@link MemberMain} process across restarts. Not thread-safe. */
final class MemberProcess implements AutoCloseable {

  static final Duration LIMIT = Duration.ofMinutes(2);

  private final ClusterPlan plan;
  private final Member member;
  private final int clientPort = FreePorts.find(1).get(0);
  private final @Nullable Path secrets;
  private Process process;

  MemberProcess(ClusterPlan plan, int position, @Nullable Path secrets) throws IOException {
    this.secrets = secrets;
    this.plan = plan;
    this.member = plan.members().get(position);
    this.process = launch();
  }

  private Process launch() throws IOException {
    List<String> arguments =
        new ArrayList<>(
            List.of(
                member.id(),
                Member.textOf(plan.members()),
                plan.folder().toString(),
                Integer.toString(clientPort)));
    if (secrets != null) {
      arguments.add(secrets.toString());
    }
    return ChildJvm.start(MemberMain.class, List.of(), arguments, errors());
  }

  private Path errors() {
    return plan.folder().resolve(member.id() + ".err");
  }

  String clientAddress() {
    return member.host() + ":" + clientPort;
  }

  boolean leads() {
    return ask("role").equals("LEADER");
  }

  long appliedIndex() {
    return Long.parseLong(ask("applied"));
  }

  long heapBytesAfterGc() {
    return Long.parseLong(ask("heap"));
  }

  long directBytes() {
    return Long.parseLong(ask("direct"));
  }

  long cpuNanos() {
    return process.info().totalCpuDuration().orElseThrow().toNanos();
  }

  void awaitReady() {
    Patience.until(
        member.id() + " is ready", LIMIT, () -> Optional.of(ask("serves")).filter("true"::equals));
  }

  /** Starts the stopped member again and waits until it is ready. */
  void restart() throws IOException {
    process = launch();
    awaitReady();
  }

  /** Closes the member gracefully and waits for its process to end. */
  void shutDown() throws IOException {
    process.getOutputStream().close();
    if (exitCode() != 0) {
      throw exited();
    }
  }

  void kill() {
    process.destroyForcibly().onExit().join();
  }

  @Override
  public void close() {
    kill();
  }

  private String ask(String command) {
    new PrintWriter(process.outputWriter(StandardCharsets.UTF_8), true).println(command);
    BufferedReader responses = process.inputReader(StandardCharsets.UTF_8);
    try {
      for (String line = responses.readLine(); line != null; line = responses.readLine()) {
        if (line.startsWith(MemberMain.RESPONSE)) {
          return line.substring(MemberMain.RESPONSE.length());
        }
        System.err.println(member.id() + ": " + line);
      }
      throw exited();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private int exitCode() {
    return process.onExit().orTimeout(LIMIT.toSeconds(), TimeUnit.SECONDS).join().exitValue();
  }

  private IllegalStateException exited() throws IOException {
    return new IllegalStateException(
        member.id() + " exited with code " + exitCode() + ": " + Files.readString(errors()));
  }
}
