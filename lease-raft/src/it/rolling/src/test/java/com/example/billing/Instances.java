package com.example.billing;

import static java.util.Objects.requireNonNull;
import static java.util.stream.Collectors.joining;

import com.example.support.FreePorts;
import com.example.support.JavaProcess;
import com.example.support.Postgres;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

/** The service's processes. Their only Leasehold settings are the members' addresses and disks. */
final class Instances implements AutoCloseable {

  private record Ports(int raft, int client) {}

  private record Instance(JavaProcess process, int httpPort) {}

  private final Path directory;
  private final Postgres database;
  private final FakePartner partner;
  private final Map<String, Ports> members = new TreeMap<>();
  private final Map<String, Instance> latest = new HashMap<>();
  private final List<JavaProcess> started = new ArrayList<>();

  Instances(Path directory, Postgres database, FakePartner partner) {
    this.directory = directory;
    this.database = database;
    this.partner = partner;
  }

  void startMembers(List<String> ids) throws IOException {
    for (String id : ids) {
      members.put(id, new Ports(FreePorts.next(), FreePorts.next()));
    }
    for (String id : ids) {
      launch(id);
    }
    ids.forEach(this::awaitStarted);
  }

  /** Starts a member again, or a client if the id is not a member's. */
  void start(String id) throws IOException {
    launch(id);
    awaitStarted(id);
  }

  private void launch(String id) throws IOException {
    int httpPort = FreePorts.next();
    List<String> command =
        new ArrayList<>(
            List.of(
                "-Xmx256m",
                "-cp",
                JavaProcess.CLASS_PATH,
                BillingApplication.class.getName(),
                "--server.port=" + httpPort,
                "--spring.datasource.url=" + database.url(),
                "--partner.url=" + partner.urlFor(id),
                "--leasehold.id=" + id));
    Ports own = members.get(id);
    if (own == null) {
      members.values().stream()
          .map(ports -> "--leasehold.connect=127.0.0.1:" + ports.client())
          .forEach(command::add);
    } else {
      members.forEach((member, ports) ->
          command.add("--leasehold.members." + member + "=127.0.0.1:" + ports.raft()));
      command.addAll(List.of("--leasehold.dir=" + id, "--leasehold.client-port=" + own.client()));
    }
    JavaProcess process = JavaProcess.start(directory, command.toArray(String[]::new));
    started.add(process);
    latest.put(id, new Instance(process, httpPort));
  }

  private void awaitStarted(String id) {
    process(id).awaitOutput("Started BillingApplication");
  }

  JavaProcess process(String id) {
    return requireNonNull(latest.get(id)).process();
  }

  /** Sends a deposit on a new connection, and returns its status or the failure. */
  CompletableFuture<String> deposit(String id) {
    URI url = URI.create("http://127.0.0.1:" + requireNonNull(latest.get(id)).httpPort());
    HttpRequest request =
        HttpRequest.newBuilder(url.resolve("/deposits"))
            .timeout(JavaProcess.TIMEOUT.multipliedBy(2))
            .POST(BodyPublishers.noBody())
            .build();
    return HttpClient.newHttpClient()
        .sendAsync(request, BodyHandlers.discarding())
        .thenApply(response -> "" + response.statusCode())
        .exceptionally(failure -> id + ": " + failure);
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
