package com.example.shop;

import static java.util.Objects.requireNonNull;
import static java.util.stream.Collectors.joining;
import static org.awaitility.Awaitility.await;

import com.example.support.FreePorts;
import com.example.support.JavaProcess;
import com.example.support.Postgres;
import io.leasehold.raft.RemoteLeases;
import io.leasehold.raft.RemoteLeasesConfig;
import io.leasehold.singleton.JobInfo;
import io.leasehold.singleton.Jobs;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Three members, and an operator's client. The members' jobs have a tick every ten seconds. */
final class Instances implements AutoCloseable {

  static final List<String> IDS = List.of("n1", "n2", "n3");
  static final Duration PERIOD = Duration.ofSeconds(10);

  private final Path directory;
  private final Postgres database;
  private final MailApi api;
  private final List<String> members = new ArrayList<>();
  private final Map<String, JavaProcess> latest = new HashMap<>();
  private final List<JavaProcess> started = new ArrayList<>();
  private final Map<String, Integer> clientPorts = new HashMap<>();
  private final RemoteLeases operator;

  Instances(Path directory, Postgres database, MailApi api) throws IOException {
    this.directory = directory;
    this.database = database;
    this.api = api;
    for (String id : IDS) {
      members.add(id + "=127.0.0.1:" + FreePorts.next());
      clientPorts.put(id, FreePorts.next());
    }
    String addresses =
        clientPorts.values().stream().map(port -> "127.0.0.1:" + port).collect(joining(","));
    operator = RemoteLeases.connect(RemoteLeasesConfig.of("shop", addresses));
  }

  void startAll() throws IOException {
    for (String id : IDS) {
      launch(id);
    }
    IDS.forEach(this::awaitStarted);
  }

  void launch(String id) throws IOException {
    JavaProcess process =
        JavaProcess.start(
            directory,
            "-Xmx256m",
            "-cp",
            JavaProcess.CLASS_PATH,
            ShopApplication.class.getName(),
            "--spring.datasource.url=" + database.url() + "&ApplicationName=" + id,
            "--mail.url=" + api.urlFor(id),
            "--billing.cron=*/" + PERIOD.toSeconds() + " * * * * *",
            "--leasehold.client-port=" + clientPorts.get(id),
            "--leasehold.client-revokers=*",
            "--leasehold.id=" + id,
            "--leasehold.members=" + String.join(",", members));
    started.add(process);
    latest.put(id, process);
  }

  void awaitStarted(String id) {
    process(id).awaitOutput("Started ShopApplication");
  }

  /** Sends SIGTERM to all instances together, and waits for their exit. */
  void stopAll() throws IOException, InterruptedException {
    for (String id : IDS) {
      process(id).signal("TERM");
    }
    await("the exits")
        .atMost(JavaProcess.TIMEOUT)
        .until(() -> started.stream().noneMatch(JavaProcess::isAlive));
  }

  /** Returns the tick that the job's record shows as running. */
  Instant runningTick() {
    return await("a running tick")
        .atMost(JavaProcess.TIMEOUT)
        .ignoreExceptions()
        .until(() -> job().runningTick(), Optional::isPresent)
        .orElseThrow();
  }

  /** Makes the next holder repeat the running tick without the delay of repeated crashes. */
  void requestRun(Instant tick) {
    await("the request")
        .atMost(JavaProcess.TIMEOUT)
        .ignoreExceptions()
        .until(() ->
            job().request().isPresent()
                || Jobs.of(operator).run("billing", tick).toCompletableFuture().get().equals(tick));
  }

  JobInfo job() throws Exception {
    return Jobs.of(operator).list("billing").toCompletableFuture().get().get(0);
  }

  JavaProcess process(String id) {
    return requireNonNull(latest.get(id));
  }

  /** Returns the output of all processes, including those that have exited. */
  String output() {
    return started.stream().map(JavaProcess::toString).collect(joining("\n"));
  }

  @Override
  public void close() {
    try (operator) {
      started.forEach(JavaProcess::kill);
    }
  }
}
