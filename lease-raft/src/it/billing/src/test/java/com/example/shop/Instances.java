package com.example.shop;

import static java.util.Objects.requireNonNull;
import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.example.support.FreePorts;
import com.example.support.JavaProcess;
import com.example.support.Postgres;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Three members. Their only Leasehold settings are their ids and addresses. */
final class Instances implements AutoCloseable {

  static final List<String> IDS = List.of("n1", "n2", "n3");

  private final Path directory;
  private final Postgres database;
  private final MailApi api;
  private final List<String> members = new ArrayList<>();
  private final Map<String, JavaProcess> latest = new HashMap<>();
  private final List<JavaProcess> started = new ArrayList<>();
  private String cron = "";

  Instances(Path directory, Postgres database, MailApi api) throws IOException {
    this.directory = directory;
    this.database = database;
    this.api = api;
    for (String id : IDS) {
      members.add(id + "=127.0.0.1:" + FreePorts.next());
    }
  }

  /** Starts all instances with a daily schedule that has this tick. */
  void startAll(Instant tick) throws IOException {
    cron = DateTimeFormatter.ofPattern("s m H * * *").format(tick.atOffset(ZoneOffset.UTC));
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
            "--billing.cron=" + cron,
            "--leasehold.id=" + id,
            "--leasehold.members=" + String.join(",", members));
    started.add(process);
    latest.put(id, process);
  }

  void awaitStarted(String id) {
    JavaProcess process = process(id);
    await("the start of " + id)
        .atMost(JavaProcess.TIMEOUT.multipliedBy(2))
        .until(() -> !process.isAlive() || process.output().contains("Started ShopApplication"));
    assertThat(process).matches(JavaProcess::isAlive);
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

  JavaProcess process(String id) {
    return requireNonNull(latest.get(id));
  }

  /** Returns the output of all processes, including those that have exited. */
  String output() {
    return started.stream().map(JavaProcess::toString).collect(joining("\n"));
  }

  @Override
  public void close() {
    started.forEach(JavaProcess::kill);
  }
}
