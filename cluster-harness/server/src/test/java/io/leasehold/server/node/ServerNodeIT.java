package io.leasehold.server.node;

import static io.leasehold.server.client.NodeClient.await;
import static io.leasehold.testing.Waits.awaitFailure;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.leasehold.LeaseSettings;
import io.leasehold.raft.MemberConfig;
import io.leasehold.raft.RemoteLeases;
import io.leasehold.raft.RemoteLeasesConfig;
import io.leasehold.server.HostPort;
import io.leasehold.server.cli.LeaseholdCommand;
import io.leasehold.server.client.NodeCallException;
import io.leasehold.server.client.NodeClient;
import io.leasehold.server.http.HttpsFiles;
import io.leasehold.server.run.GuardedCommand;
import io.leasehold.store.Member;
import io.leasehold.store.member.port.admin.BackupSender;
import io.leasehold.store.member.ratis.LocalServer;
import io.leasehold.store.member.storage.StoreLocation;
import io.leasehold.store.tls.HttpsCertificate;
import io.leasehold.testing.FreePorts;
import io.leasehold.testing.RecordedLog;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.lang.reflect.Field;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.apache.ratis.server.raftlog.RaftLogBase;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

final class ServerNodeIT {

  private static final HostPort ANY_PORT = new HostPort(HostPort.LOOPBACK, 0);
  private static final HttpClient HTTP = NodeClient.newHttp();

  @TempDir Path directory;
  private MemberConfig config;

  @BeforeEach
  void configure() {
    Member n1 = new Member("n1", HostPort.LOOPBACK, FreePorts.next());
    config =
        MemberConfig.of("test", "n1", List.of(n1), StoreLocation.storeIn(directory))
            .withClientPort(FreePorts.next());
  }

  @Test
  void remoteClientServesLeasesAndProbesButNoReplicaRoutes() throws Exception {
    String seed = HostPort.LOOPBACK + ":" + config.clientPort().orElseThrow();
    RemoteLeasesConfig remote = RemoteLeasesConfig.of("test", seed).withName("c1");
    config = config.withClientPrefixes(Map.of("*", Set.of("a")));
    try (ServerNode member = startMember();
        ServerNode client =
            ServerNode.start(NodeSettings.client(remote, ANY_PORT, Optional.empty()))) {
      NodeClient api = NodeClient.of(client.http());
      Awaitility.await().atMost(Duration.ofMinutes(1)).until(api::isHealthy);

      assertThat(await(api.acquire("a", "me", Duration.ofMinutes(1), Duration.ZERO)).acquired())
          .isTrue();
      assertThat(get(member, "/leases").body()).contains("\"owner\":\"me\"");
      assertThat(get(client, "/leases").body()).contains("\"owner\":\"me\"");
      assertThat(get(client, "/leases/a?owner=me").body()).contains("\"alive\":true");
      assertThat(get(client, "/metrics").body()).contains("leasehold_http_held 1");
      HttpRequest events = HttpRequest.newBuilder(client.http().uri().resolve("/events")).build();
      assertThat(HTTP.send(events, BodyHandlers.ofLines()).statusCode()).isEqualTo(200);
      for (String path : List.of("/status", "/digest", "/backup")) {
        HttpResponse<String> response = get(client, path);
        assertThat(response.statusCode()).isEqualTo(409);
        assertThat(response.body()).contains("remote client", "send the request to a member");
      }
      assertDenialsAreNotOutages(client, remote);
      assertThat(await(api.release("a", "me")).released()).isTrue();
    }
  }

  private static void assertDenialsAreNotOutages(ServerNode client, RemoteLeasesConfig remote)
      throws Exception {
    Duration wait = Duration.ofSeconds(20);
    assertThatThrownBy(() -> await(NodeClient.of(client.http()).acquire("b", "me", wait, wait)))
        .isInstanceOfSatisfying(
            NodeCallException.class,
            denial ->
                assertThat(denial)
                    .returns(403, NodeCallException::status)
                    .returns(true, NodeCallException::certainlyNoEffect));
    for (String path : List.of("/leases/b", "/leases?prefix=b", "/events?prefix=b")) {
      HttpRequest request = HttpRequest.newBuilder(client.http().uri().resolve(path)).build();
      assertThat(HTTP.send(request, BodyHandlers.ofLines()).statusCode()).as(path).isEqualTo(403);
    }

    List<String> messages = new ArrayList<>();
    GuardedCommand run = new GuardedCommand(List.of("true"), wait, 0, messages::add);
    assertThat(run.run(remote, LeaseSettings.of("b", "me", wait), wait)).isEqualTo(75);
    assertThat(messages).singleElement().asString().contains("client/c1 has no right");

    StringWriter err = new StringWriter();
    CommandLine cli = LeaseholdCommand.commandLine().setErr(new PrintWriter(err, true));
    String connect = "--connect=" + remote.seeds().getFirst();
    assertThat(
            CompletableFuture.supplyAsync(
                () -> cli.execute("watch", "--prefix=b", "--cluster=test", connect)))
        .succeedsWithin(wait)
        .isEqualTo(1);
    assertThat(err.toString()).contains("has no right");
  }

  @Test
  void probesAndScrapesRespondWhileTheLogIsLocked() throws Exception {
    try (ServerNode member = startMember()) {
      Awaitility.await()
          .atMost(Duration.ofMinutes(1))
          .until(NodeClient.of(member.http())::isHealthy);
      try (var _ = raftLog(member).writeLock()) {
        Awaitility.await()
            .atMost(Duration.ofSeconds(40))
            .untilAsserted(() -> {
              HttpResponse<String> health = get(member, "/health");
              assertThat(health.statusCode()).isEqualTo(503);
              assertThat(health.body()).contains("is blocked");
              assertThat(get(member, "/live").statusCode()).isEqualTo(200);
              assertThat(get(member, "/status").body()).contains("is blocked");
              assertThat(get(member, "/metrics").body()).contains("leasehold_", "ratis_");
            });
      }
    }
  }

  private static RaftLogBase raftLog(ServerNode member) throws ReflectiveOperationException {
    Object value = member.backend();
    for (String name : List.of("leases", "store", "replica", "parts", "local")) {
      Field field = value.getClass().getDeclaredField(name);
      field.setAccessible(true);
      value = field.get(value);
    }
    return (RaftLogBase) ((LocalServer) value).division().getRaftLog();
  }

  @Test
  void remoteClientRejectsCallerRenewalAndLeavesItsLeasesToExpire() throws Exception {
    String seed = HostPort.LOOPBACK + ":" + config.clientPort().orElseThrow();
    RemoteLeasesConfig remote = RemoteLeasesConfig.of("test", seed);
    String hold = "{\"owner\":\"you\",\"ttl\":\"1m\",\"wait\":\"1m\",\"renewal\":\"caller\"}";
    try (ServerNode member = startMember()) {
      try (ServerNode client =
          ServerNode.start(NodeSettings.client(remote, ANY_PORT, Optional.empty()))) {
        NodeClient api = NodeClient.of(client.http());
        Awaitility.await().atMost(Duration.ofMinutes(1)).until(api::isHealthy);
        await(api.acquire("a", "me", Duration.ofMinutes(1), Duration.ZERO));
        assertThat(post(client, "acquire", hold).join().statusCode()).isEqualTo(409);
        assertThat(post(client, "renew", "{\"holdId\":\"x\"}").join().statusCode()).isEqualTo(409);
      }
      assertThat(get(member, "/leases/a").body()).contains("\"owner\":\"me\"");

      // The member accepts the same request, and withdraws it when the caller disconnects.
      NodeClient api = NodeClient.of(member.http());
      var waiter = post(member, "acquire", hold);
      Awaitility.await().until(() -> await(api.find("a")).waiters() == 1);
      waiter.cancel(true);
      Awaitility.await().until(() -> await(api.find("a")).waiters() == 0);
    }
  }

  @Test
  void remoteClientWithoutAMemberIsLiveButNotReady() throws Exception {
    String seed = HostPort.LOOPBACK + ":" + config.clientPort().orElseThrow();
    RemoteLeasesConfig remote = RemoteLeasesConfig.of("test", seed);
    try (ServerNode client =
        ServerNode.start(NodeSettings.client(remote, ANY_PORT, Optional.empty()))) {
      assertThat(get(client, "/health").statusCode()).isEqualTo(503);
      assertThat(get(client, "/live").statusCode()).isEqualTo(200);
    }
  }

  @Test
  void restartDeletesABackupThatACrashLeftBehind() throws Exception {
    startMember().close();
    Path spool = Files.createDirectories(config.dir().resolve("backup.new"));
    Path leftover = Files.createFile(spool.resolve("backup.zip"));

    startMember().close();

    assertThat(leftover).doesNotExist();
  }

  @Test
  void everyAuditedRequestNamesItsHttpCallerOnce() throws Exception {
    HttpProtection https =
        new HttpProtection(true, Optional.of(HttpsFiles.certificate()), Optional.empty());
    try (RecordedLog log = RecordedLog.of("io.leasehold.audit");
        ServerNode member =
            ServerNode.start(
                NodeSettings.member(config, ANY_PORT, Optional.empty()).protectedBy(https))) {
      assertThat(member.url()).isEqualTo("https://" + member.http());
      NodeClient api = NodeClient.ofHttps(member.http(), HttpsCertificate.trusting(HttpsFiles.CA));
      Awaitility.await().atMost(Duration.ofMinutes(1)).until(api::isHealthy);

      await(api.revoke("a", 1L, "why", false));
      await(api.revoke("a", 1L, "why", true));
      await(api.transfer("n1"));
      await(api.addMember("n1", config.members().getFirst().address()));
      assertThatThrownBy(() -> await(api.removeMember("n9"))).hasMessageContaining("n9");
      await(api.snapshot());
      await(api.backup(directory.resolve("backup.zip")));

      assertThat(log.messages()).allMatch(line -> line.contains("HTTP client 127.0.0.1:"));
      assertThat(log.linesWith(" requests "))
          .map(line -> line.replaceAll(".* requests | (of|to|on) .*", ""))
          .containsExactly(
              "the revocation",
              "the unsafe revocation",
              "a leadership transfer",
              "the addition",
              "the removal",
              "a snapshot",
              "a backup");
      ((LocalMember) member.backend()).snapshot().toCompletableFuture().join();
      assertThat(log.linesWith("this process requests")).hasSize(1);
    }
  }

  @Test
  void backupsOfTheHttpAndClientPortsShareOneQueue() throws Exception {
    config = config.withClientAdmins(Set.of("*"));
    String seed = HostPort.LOOPBACK + ":" + config.clientPort().orElseThrow();
    CompletableFuture<Void> writing = new CompletableFuture<>();
    try (ServerNode member = startMember();
        RemoteLeases client = RemoteLeases.connect(RemoteLeasesConfig.of("test", seed))) {
      Awaitility.await()
          .atMost(Duration.ofMinutes(1))
          .until(NodeClient.of(member.http())::isHealthy);
      BackupSender sender = ((LocalMember) member.backend()).backupSender();
      // One is in progress, and these leave one of the eight places in the queue.
      for (int i = 0; i < 8; i++) {
        var _ = sender.sendFile(_ -> writing, (_, _) -> false);
      }
      List<CompletableFuture<?>> requests =
          List.of(
              NodeClient.of(member.http()).backup(directory.resolve("http.zip")),
              client.admin().backup(directory.resolve("client.zip")).toCompletableFuture());

      assertThat(
              awaitFailure(
                  CompletableFuture.anyOf(requests.get(0), requests.get(1)), Duration.ofMinutes(1)))
          .hasMessageContaining("already sending a backup");
      writing.cancel(false);

      assertThat(requests)
          .filteredOn(request -> !request.isCompletedExceptionally())
          .singleElement()
          .satisfies(waiting -> assertThat(waiting).succeedsWithin(Duration.ofMinutes(1)));
    } finally {
      writing.cancel(false);
    }
  }

  private ServerNode startMember() {
    return ServerNode.start(NodeSettings.member(config, ANY_PORT, Optional.empty()));
  }

  private static HttpResponse<String> get(ServerNode node, String path) throws Exception {
    HttpRequest request = HttpRequest.newBuilder(node.http().uri().resolve(path)).build();
    return HTTP.send(request, BodyHandlers.ofString());
  }

  private static CompletableFuture<HttpResponse<String>> post(
      ServerNode node, String action, String body) {
    HttpRequest request =
        HttpRequest.newBuilder(node.http().uri().resolve("/leases/a/" + action))
            .POST(HttpRequest.BodyPublishers.ofString(body))
            .build();
    return HTTP.sendAsync(request, BodyHandlers.ofString());
  }
}
