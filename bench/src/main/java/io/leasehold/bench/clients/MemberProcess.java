package io.leasehold.bench.clients;

import io.leasehold.bench.cluster.ClusterPlan;
import io.leasehold.bench.process.ChildProcess;
import io.leasehold.harness.process.FreePorts;
import io.leasehold.harness.process.Patience;
import io.leasehold.store.Member;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Controls a {@link MemberMain} process across restarts. Not thread-safe. */
final class MemberProcess implements AutoCloseable {

  static final Duration LIMIT = Duration.ofMinutes(2);

  private final ClusterPlan plan;
  private final Member member;
  private final int clientPort = FreePorts.find(1).getFirst();
  private final @Nullable Path certificates;
  private final Build build;
  private ChildProcess process;

  MemberProcess(ClusterPlan plan, int position, @Nullable Path certificates, Build build)
      throws IOException {
    this.certificates = certificates;
    this.build = build;
    this.plan = plan;
    this.member = plan.members().get(position);
    this.process = launch();
  }

  private ChildProcess launch() throws IOException {
    return build.start(
        MemberMain.class,
        member.id(),
        List.of(Member.textOf(plan.members()), plan.folder(), clientPort),
        certificates);
  }

  String id() {
    return member.id();
  }

  long pid() {
    return process.pid();
  }

  int clientPort() {
    return clientPort;
  }

  String clientAddress() {
    return member.host() + ":" + clientPort;
  }

  boolean leads() {
    return Boolean.parseBoolean(process.ask("leads"));
  }

  long appliedIndex() {
    return Long.parseLong(process.ask("applied"));
  }

  long heapBytesAfterGc() {
    return Long.parseLong(process.ask("heap"));
  }

  long directBytes() {
    return Long.parseLong(process.ask("direct"));
  }

  void awaitReady() {
    Patience.until(
        member.id() + " is ready",
        LIMIT,
        () -> Optional.of(process.ask("serves")).filter("true"::equals));
  }

  /** Starts the stopped member again and waits until it is ready. */
  void restart() throws IOException {
    process = launch();
    awaitReady();
  }

  /** Closes the member gracefully and waits for its process to end. */
  void shutDown() {
    process.shutDown();
  }

  void kill() {
    process.close();
  }

  @Override
  public void close() {
    kill();
  }
}
